"""Find the files that form one training example, such as a video with its caption and mask.

Start with assembly.py. Such files are kept, dropped or held out together.
"""
