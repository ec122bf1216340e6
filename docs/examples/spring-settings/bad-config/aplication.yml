# The name of this file has a slip, so no application reads it.
offer:
  cents: 250
