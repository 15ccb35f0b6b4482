"""Lectures from notebooks: pages and slides that need no network, and print. The templates are in src/python/templates."""
