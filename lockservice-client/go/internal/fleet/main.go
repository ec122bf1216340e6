// Fleet runs many programs of the ordinary day. Host.java has the commands.
// With the argument "http", the programs use plain HTTP instead of the client.
package main

import (
	"bufio"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"lockservice.invalid/lockservice/internal/count"
)

type program interface {
	do(command, name string) (result any, err error)
}

// A life is what both kinds of program have. Its context ends when the program closes.
type life struct {
	id  string
	ctx context.Context
	end context.CancelFunc
}

// A way says how a program reaches the cell.
type way struct {
	urls                        []string
	authority, certificate, key string
	discovers                   bool
}

func say(words ...any) {
	fmt.Println(strings.Join(strings.Fields(fmt.Sprintln(words...)), " "))
}

func digest(content []byte) string {
	return fmt.Sprintf("%x", sha256.Sum256(content))
}

// keep runs work in the background, and again a second after it has returned.
func (l life) keep(work func() error) {
	go func() {
		for ; l.ctx.Err() == nil; time.Sleep(time.Second) {
			if err := work(); err != nil && l.ctx.Err() == nil {
				say(l.id, "error", err)
			}
		}
	}()
}

var programs sync.Map

func run(id, command string, arguments []string) (any, error) {
	switch command {
	case "count":
		return fmt.Sprint(count.Calls.Load(), count.Attempts.Load()), nil
	case "open":
		open := openWithClient
		if os.Args[len(os.Args)-1] == "http" {
			open = openPlain
		}
		ctx, end := context.WithCancel(context.Background())
		opened, err := open(life{id, ctx, end}, way{strings.Split(arguments[0], ","), arguments[1], arguments[2], arguments[3], arguments[4] == "true"})
		programs.Store(id, opened)
		return "", err
	case "close":
		defer programs.Delete(id)
	}
	found, _ := programs.Load(id)
	return found.(program).do(command, strings.Join(arguments, ""))
}

func main() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Split(lines.Text(), "\t")
		go func() {
			if result, err := run(words[0], words[1], words[2:]); err != nil {
				say(words[0], "failed", err)
			} else {
				say(words[0], "done", result)
			}
		}()
	}
}
