//go:build !etcd

package main

import "lockservice.invalid/lockservice"

const directory = "/ls/local/languages/"

type client struct{ cell *lockservice.Client }

func connect(at target) *client {
	return &client{must(lockservice.New(lockservice.Options{
		Cell: at.addresses, Authority: at.authority, Certificate: at.certificate, Key: at.key, Lease: lease,
	}))}
}

func (c *client) lock(name string) {
	check(must(c.cell.Lock(ctx, directory+name)).Release(ctx))
}

func (c *client) write(name string, value []byte) {
	must(c.cell.Write(ctx, directory+name, value))
}

func (c *client) read(name string) []byte {
	return must(c.cell.Read(ctx, directory+name)).Content
}

// watch sends one value when the watch has started, and then the content after each change.
func (c *client) watch(name string, changes chan<- []byte) {
	check(c.cell.Watch(ctx, directory+name, func(file *lockservice.File) error {
		changes <- file.Content
		return nil
	}))
}

func (c *client) register(id, address string, port int) {
	must(c.cell.Register(ctx, service, lockservice.Instance{ID: id, Address: address, Port: port}))
}

func (c *client) lookUp() int {
	return len(must(c.cell.Resolve(ctx, service)))
}
