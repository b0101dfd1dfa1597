"""All that keeps the files, configurations, commands and programs of earlier releases working.

Today's code calls the modules of this folder: formats.py for stored files, settings.py for configurations, parameters.py for
finished jobs, commands.py for the names of rules, and older_audits.py for the gate. Start with formats.py.

Python names are kept by the package `forwarding`, which today's code never calls.
"""
