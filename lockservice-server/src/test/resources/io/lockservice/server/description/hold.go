// Holds a lock with a client that is generated from /openapi.yaml. It takes the URL of a replica, and the name of a new directory.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"

	"example/lockservice"
)

var ctx = context.Background()

func main() {
	settings := lockservice.NewConfiguration()
	settings.Servers = lockservice.ServerConfigurations{{URL: os.Args[1]}}
	client := lockservice.NewAPIClient(settings)
	directory := os.Args[2]
	must(client.NodesAPI.MakeDirectory(ctx, directory).Execute())
	hold(client, directory+"/lock")
	read(client.NodesAPI, directory)
}

// A call that is given no body sends the JSON text null.
func hold(client *lockservice.APIClient, name string) {
	sessions, locks := client.SessionsAPI, client.LocksAPI
	lease := lockservice.SessionRequest{LeaseMs: lockservice.PtrInt64(600000)}
	session := must(sessions.OpenSession(ctx).SessionRequest(lease).Execute()).Session
	other := must(sessions.OpenSession(ctx).SessionRequest(lease).Execute()).Session
	must(sessions.OpenSession(ctx).Execute())

	grant := must(locks.AcquireLock(ctx, name).LockserviceSession(session).Execute())
	fmt.Println("another session:", outcome(locks.AcquireLock(ctx, name).LockserviceSession(other).Execute()))

	must(sessions.KeepAlive(ctx, session).Execute())
	check := locks.CheckSequencer(ctx).SequencerRequest(*lockservice.NewSequencerRequest(grant.Sequencer))
	fmt.Println("after a keep-alive, the sequencer is valid:", must(check.Execute()).Valid)

	fmt.Println("released:", *must(locks.ReleaseLock(ctx, name).LockserviceSession(session).Execute()).Released.Bool)
	fmt.Println("another session:", outcome(locks.AcquireLock(ctx, name).LockserviceSession(other).Execute()))
	fmt.Println("released by force:", len(*must(locks.ReleaseLock(ctx, name).Force(true).Execute()).Released.ArrayOfHolder))

	if _, err := sessions.CloseSession(ctx, session).Execute(); err != nil {
		log.Fatal(err)
	}
}

// These replies have several forms, and the client takes the first that fits.
func read(nodes *lockservice.NodesAPIService, name string) {
	fmt.Printf("a node: %t, its children: %t, its descendants: %t\n",
		must(nodes.GetNode(ctx, name).Execute()).Node != nil,
		must(nodes.GetNode(ctx, name).Children(true).Execute()).Children != nil,
		must(nodes.GetNode(ctx, name).Descendants(true).Execute()).Descendants != nil)
	fmt.Printf("its ACLs: %t, the rights to it: %t\n",
		must(nodes.GetAcls(ctx, name).Execute()).Acls != nil,
		must(nodes.GetAcls(ctx, name).Principal("alice").Execute()).Rights != nil)
}

func outcome(_ *lockservice.Grant, _ *http.Response, err error) string {
	var refusal *lockservice.GenericOpenAPIError
	if err == nil {
		return "granted"
	} else if errors.As(err, &refusal) {
		if problem, ok := refusal.Model().(lockservice.Problem); ok {
			return string(problem.Code)
		}
	}
	return err.Error()
}

func must[T any](reply T, response *http.Response, err error) T {
	var refusal *lockservice.GenericOpenAPIError
	if errors.As(err, &refusal) {
		log.Fatalf("%s: %s: %s", response.Request.URL, err, refusal.Body())
	} else if err != nil {
		log.Fatal(err)
	}
	return reply
}
