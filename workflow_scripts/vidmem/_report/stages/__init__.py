"""The stages that tell the result of an audit; see _run/opened.py. Each imports only what its own files need."""
