module lockservice.invalid/lockservice

go 1.19
