// A server with a lock for each request. RollingDeploymentsTest has its rules.
package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"lockservice.invalid/lockservice"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	client := must(lockservice.New(lockservice.Options{Timeout: time.Minute}))
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	port := listener.Addr().(*net.TCPAddr).Port
	server := http.Server{Handler: http.HandlerFunc(func(reply http.ResponseWriter, request *http.Request) {
		if pay(request.Context(), client, request.URL.Path) != nil {
			reply.WriteHeader(http.StatusServiceUnavailable)
		}
	})}
	must(client.Register(ctx, "payments", lockservice.Instance{ID: fmt.Sprint(port), Address: "127.0.0.1", Port: port}))
	go server.Serve(listener)
	fmt.Println("listens on port", port)
	<-ctx.Done()
	client.Close()
	server.Shutdown(context.Background())
}

func pay(ctx context.Context, client *lockservice.Client, order string) error {
	return client.WithLock(ctx, "/ls/local/app/orders"+order, func(_ context.Context, lock *lockservice.Lock) error {
		fmt.Println("pays", order, "with token", lock.Token)
		for _, err := os.Stat(os.Args[1]); err != nil && strings.HasPrefix(order, "/slow"); _, err = os.Stat(os.Args[1]) {
			time.Sleep(20 * time.Millisecond)
		}
		step := lock.StepContext()
		return client.WithLock(step, "/ls/local/app/ledger", func(_ context.Context, ledger *lockservice.Lock) error {
			_, err := client.Write(step, "/ls/local/app/paid", []byte(order), lockservice.FencedBy(ledger.Sequencer))
			return err
		})
	})
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}
