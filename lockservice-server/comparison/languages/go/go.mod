module lockservice.invalid/comparison

go 1.19

require lockservice.invalid/lockservice v0.0.0

replace lockservice.invalid/lockservice => ../../../../lockservice-client/go
