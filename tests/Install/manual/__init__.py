"""Stories that run the examples of the manual."""
