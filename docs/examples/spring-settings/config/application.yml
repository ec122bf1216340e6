# For all applications.
offer:
  cents: 250
