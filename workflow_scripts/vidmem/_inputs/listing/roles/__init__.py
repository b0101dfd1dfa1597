"""What an entry of a set is: a sample, a training item, real data among samples, and so on.

_inputs/datasets/items/roles.py has the roles, vocabulary.py the words of names, and sides.py what names say beside each other.
folders/assignment.py applies them to a folder.
"""
