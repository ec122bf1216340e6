//go:build etcd

package main

import (
	"encoding/json"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	"go.etcd.io/etcd/pkg/transport"
)

const (
	directory = "/languages/"
	instances = "/services/" + service + "/"
)

type client struct {
	etcd    *clientv3.Client
	session *concurrency.Session
}

type instance struct {
	ID, Address string
	Port        int
}

func connect(at target) *client {
	config := clientv3.Config{Endpoints: at.addresses}
	if at.authority != "" {
		files := transport.TLSInfo{TrustedCAFile: at.authority, CertFile: at.certificate, KeyFile: at.key}
		config.TLS = must(files.ClientConfig())
	}
	etcd := must(clientv3.New(config))
	return &client{etcd, must(concurrency.NewSession(etcd, concurrency.WithTTL(int(lease.Seconds()))))}
}

func (c *client) lock(name string) {
	mutex := concurrency.NewMutex(c.session, directory+name)
	check(mutex.Lock(ctx))
	check(mutex.Unlock(ctx))
}

func (c *client) write(name string, value []byte) {
	must(c.etcd.Put(ctx, directory+name, string(value)))
}

func (c *client) read(name string) []byte {
	return must(c.etcd.Get(ctx, directory+name)).Kvs[0].Value
}

// watch sends one value when the watch has started, and then the content after each change.
func (c *client) watch(name string, changes chan<- []byte) {
	// The watch starts at a revision, because its server may not have applied the last write yet.
	revision := must(c.etcd.Get(ctx, directory+name)).Kvs[0].ModRevision
	for response := range c.etcd.Watch(ctx, directory+name, clientv3.WithRev(revision)) {
		check(response.Err())
		for _, event := range response.Events {
			changes <- event.Kv.Value
		}
	}
}

func (c *client) register(id, address string, port int) {
	value := must(json.Marshal(instance{id, address, port}))
	must(c.etcd.Put(ctx, instances+id, string(value), clientv3.WithLease(c.session.Lease())))
}

func (c *client) lookUp() int {
	entries := must(c.etcd.Get(ctx, instances, clientv3.WithPrefix())).Kvs
	found := make([]instance, len(entries))
	for i, entry := range entries {
		check(json.Unmarshal(entry.Value, &found[i]))
	}
	return len(found)
}
