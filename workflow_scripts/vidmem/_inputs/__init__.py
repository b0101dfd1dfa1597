"""What is an item: from the user's folders, lists and files to the clips that an audit compares.

    video/      decode one video or image
    datasets/   read listed items as clips
    listing/    which items a folder or a list has
    setup/      the configuration of a run that follows from the folders and options of a command

Each package imports only those above it in this list.
"""
