"""The HTML pages, with the viewer that plays a pair side by side.

Start with audit_page.py. The folder `page` has the templates, scripts and styles.
"""
