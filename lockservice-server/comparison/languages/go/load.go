// This program is the load generator for Go. The README of the comparison describes its input and output.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	service       = "go"
	instanceCount = 20
	lease         = 12 * time.Second
	// watchPause gives a watch the time to wait for the next change.
	watchPause = 10 * time.Millisecond
)

var ctx = context.Background()

// A target has the servers, and the files for TLS if they use it.
type target struct {
	addresses                   []string
	authority, certificate, key string
}

// A caller repeats one kind of operation on its own name.
type caller struct {
	workload     string
	number, size int
}

// A generator prepares each caller once, and keeps it for later loads.
type generator struct {
	client     *client
	operations map[caller]func()
	registered sync.Once
}

func main() {
	at := target{addresses: strings.Split(os.Args[1], ",")}
	if len(os.Args) > 2 {
		at.authority, at.certificate, at.key = os.Args[2], os.Args[3], os.Args[4]
	}
	g := generator{client: connect(at), operations: map[caller]func(){}}
	for {
		var workload string
		var callers, size, ms int
		if _, err := fmt.Scan(&workload, &callers, &size, &ms); err != nil {
			return
		}
		operations := make([]func(), callers)
		for i := range operations {
			each := caller{workload, i, size}
			if g.operations[each] == nil {
				g.operations[each] = g.prepare(each)
			}
			operations[i] = g.operations[each]
		}
		var pause time.Duration
		if workload == "watch" {
			pause = watchPause
		}
		measure(operations, time.Duration(ms)*time.Millisecond, pause)
	}
}

func (g *generator) prepare(of caller) func() {
	c, name := g.client, fmt.Sprintf("go-%s-%d-%d", of.workload, of.size, of.number)
	value := make([]byte, of.size)
	must(rand.Read(value))
	switch of.workload {
	case "lock":
		return func() { c.lock(name) }
	case "write":
		return func() { c.write(name, value) }
	case "read":
		c.write(name, value)
		return func() { expect(len(c.read(name)), of.size) }
	case "watch":
		c.write(name, value)
		changes := make(chan []byte)
		go c.watch(name, changes)
		<-changes
		return func() {
			c.write(name, value)
			expect(len(<-changes), of.size)
		}
	case "lookup":
		g.registered.Do(func() {
			for i := 0; i < instanceCount; i++ {
				c.register(fmt.Sprint("instance-", i), "192.0.2.1", 8000+i)
			}
		})
		return func() { expect(c.lookUp(), instanceCount) }
	}
	panic("there is no workload " + of.workload)
}

func measure(operations []func(), length, pause time.Duration) {
	started, cpuBefore := time.Now(), cpu()
	results := make(chan []int64)
	for _, operation := range operations {
		go func(operation func()) {
			var latencies []int64
			for len(latencies) == 0 || time.Since(started) < length {
				begun := time.Now()
				operation()
				latencies = append(latencies, time.Since(begun).Nanoseconds())
				time.Sleep(pause)
			}
			results <- latencies
		}(operation)
	}
	var all []int64
	for range operations {
		all = append(all, <-results...)
	}
	fmt.Println(time.Since(started).Nanoseconds(), cpu()-cpuBefore, strings.Trim(fmt.Sprint(all), "[]"))
}

func cpu() int64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return usage.Utime.Nano() + usage.Stime.Nano()
}

func expect(actual, expected int) {
	if actual != expected {
		log.Fatalf("a result has the size %d instead of %d", actual, expected)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}
