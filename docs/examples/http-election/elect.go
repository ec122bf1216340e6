// A leader election with the standard library alone. Usage: go run elect.go NAME
//
// The rules:
//  1. Keep-alive. Send one after the other, to the next replica if one fails. Each answer is good for four fifths of its
//     remainingMs, counted from when the request was sent. The last fifth allows for clocks that run at different speeds.
//  2. Events. A keep-alive also succeeds after an operator has released the lock by force. Only the event lock-lost shows that,
//     or events-dropped if it may have been missed. Acknowledge the other events with their seq.
//  3. When to stop. Stop after such an event, after session-expired, or if that time would be over during the next step of the
//     work. Only then close the session, and start again with a new one.
//  4. Token. The process may be paused after any check, so send the token with every write.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

const lock = "/v1/locks/ls/local/examples/http-leader"
const step = time.Second

var replicas = []string{"http://127.0.0.1:7301", "http://127.0.0.1:7302", "http://127.0.0.1:7303"}
var client = http.Client{Timeout: 1500 * time.Millisecond}

type answer struct {
	Session, Code, Detail string
	RemainingMs, Token    int64
	Events                []struct {
		Seq  int64
		Type string
	}
}

// work is one step of the leader's work. It must take less than step.
func work(name string, token int64) {
	fmt.Println(name, "leads with token", token)
}

// call returns the answer. After a failure it has at most a code.
func call(method, path, session, body string) (result answer) {
	request, err := http.NewRequest(method, replicas[0]+path, strings.NewReader(body))
	if err != nil {
		log.Fatal(err)
	}
	if session != "" {
		request.Header.Set("Lockservice-Session", session)
	}
	response, err := client.Do(request)
	if err == nil {
		defer response.Body.Close()
		err = json.NewDecoder(response.Body).Decode(&result)
		if response.StatusCode == http.StatusNoContent || err == nil && response.StatusCode < 300 {
			return result
		}
		err = fmt.Errorf("%s: %s %s", replicas[0], response.Status, result.Detail)
	}
	log.Print(err)
	replicas = append(replicas[1:], replicas[0])
	time.Sleep(200 * time.Millisecond)
	return answer{Code: result.Code}
}

// campaign returns when this program must stop. The token is 0 if it has not led.
func campaign(running context.Context, name, session string) (token int64) {
	var ack int64
	var goodUntil time.Time
	for running.Err() == nil {
		sent := time.Now()
		alive := call("POST", "/v1/sessions/"+session+"/keepalive", session, fmt.Sprintf(`{"ack":%d,"waitMs":500}`, ack))
		if alive.Code == "session-expired" {
			return
		}
		if alive.RemainingMs > 0 {
			goodUntil = sent.Add(time.Duration(alive.RemainingMs*4/5) * time.Millisecond)
		}
		for _, event := range alive.Events {
			if event.Type == "lock-lost" || event.Type == "events-dropped" {
				return
			}
			ack = event.Seq
		}
		if token == 0 {
			token = call("PUT", lock, session, `{"waitMs":1,"keepPlace":true}`).Token
		}
		if token != 0 {
			if time.Until(goodUntil) <= step {
				return
			}
			work(name, token)
		}
	}
	return
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: elect NAME")
	}
	name := os.Args[1]
	if cell := os.Getenv("LOCKSERVICE_CELL"); cell != "" {
		replicas = strings.Split(cell, ",")
	}
	running, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	for running.Err() == nil {
		session := call("POST", "/v1/sessions", "", fmt.Sprintf(`{"client":%q,"leaseMs":8000}`, name)).Session
		if session != "" {
			if campaign(running, name, session) != 0 {
				fmt.Println(name, "has stopped")
			}
			call("DELETE", "/v1/sessions/"+session, "", "")
		}
	}
}
