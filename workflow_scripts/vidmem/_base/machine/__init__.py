"""The machine that a job runs on: its devices, threads, memory, operating system and installed packages.

Start with devices.py. faults.py tells a fault of the machine from a fault of the file that was being read.
"""
