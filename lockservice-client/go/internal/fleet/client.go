package main

import (
	"context"
	"fmt"
	"strings"

	"lockservice.invalid/lockservice"
)

// A withClient is a program that uses the client with its defaults.
type withClient struct {
	life
	client *lockservice.Client
}

func openWithClient(l life, w way) (program, error) {
	client, err := lockservice.New(lockservice.Options{
		Cell: w.urls, Authority: w.authority, Certificate: w.certificate, Key: w.key, NoDiscovery: !w.discovers, Name: l.id,
		Logf: func(format string, arguments ...any) { say(l.id, "logs", fmt.Sprintf(format, arguments...)) },
	})
	return &withClient{l, client}, err
}

func (p *withClient) do(command, name string) (any, error) {
	switch command {
	case "hold":
		lock, err := p.client.Lock(p.ctx, name)
		if err != nil {
			return nil, err
		}
		go p.awaitLoss(lock.Context(), name)
		return lock.Sequencer, nil
	case "register":
		_, err := p.client.Register(p.ctx, name, lockservice.Instance{ID: p.id, Address: "127.0.0.1", Port: 8080})
		return "", err
	case "campaign":
		p.keep(func() error { return p.campaign(name) })
	case "watch":
		p.keep(func() error { return p.watch(name) })
	case "follow":
		p.keep(func() error { return p.follow(name) })
	case "read":
		file, err := p.client.Read(p.ctx, name)
		if err != nil {
			return nil, err
		}
		return string(file.Content), nil
	case "list":
		names, err := p.client.List(p.ctx, name)
		return len(names), err
	case "lock":
		lock, err := p.client.Lock(p.ctx, name)
		if err != nil {
			return nil, err
		}
		return lock.Token, lock.Release(p.ctx)
	case "get":
		response, err := p.client.Do(p.ctx, lockservice.Request{Method: "GET", Path: name})
		if err != nil {
			return nil, err
		}
		return string(response.Body), nil
	case "close":
		p.end()
		return "", p.client.Close()
	default:
		return nil, fmt.Errorf("there is no command %s", command)
	}
	return "", nil
}

func (p *withClient) awaitLoss(held context.Context, name string) {
	<-held.Done()
	say(p.id, "lost", name)
}

func (p *withClient) campaign(name string) error {
	return p.client.Elect(p.ctx, name, func(leading context.Context, _ *lockservice.Lock) error {
		say(p.id, "leads", name)
		p.awaitLoss(leading, name)
		return nil
	})
}

func (p *withClient) watch(name string) error {
	return p.client.Watch(p.ctx, name, func(file *lockservice.File) error {
		say(p.id, "sees", name, digest(file.Content))
		return nil
	})
}

func (p *withClient) follow(service string) error {
	return p.client.Follow(p.ctx, service, func(instances []lockservice.Instance) error {
		var ids []string
		for _, each := range instances {
			ids = append(ids, each.ID)
		}
		say(p.id, "sees", service, strings.Join(ids, " "))
		return nil
	})
}
