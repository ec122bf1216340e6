# Only for the application named cafe.
offer:
  drink: vinegar
