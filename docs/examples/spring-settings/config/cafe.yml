# Only for the application named cafe.
offer:
  drink: coffee
