package tests

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"lockservice.invalid/lockservice"
)

func TestACancelledContextFailsOnlyARunThatMayHaveSeenIt(t *testing.T) {
	client, name := connect(t)
	for _, looks := range []bool{true, false} {
		ctx, cancel := context.WithCancel(background)
		ranHere, err := client.Once(ctx, name, lockservice.TickNumber(0), func(ctx context.Context, _ *lockservice.JobRun) error {
			if cancel(); looks {
				<-ctx.Done()
			}
			return nil
		})
		cancel()
		if expect(t, err, map[bool]error{true: context.Canceled}[looks]); ranHere == looks {
			t.Fatalf("Once returned %v for a run that looks: %v", ranHere, looks)
		}
	}
}

func TestTheErrorOfAFailedTickWrapsTheLastFailure(t *testing.T) {
	client, name := connect(t)
	for number, failure := range []error{lockservice.ErrNotFound, errors.New("\xff\n\x00" + strings.Repeat("ü", 300))} {
		tick := lockservice.TickNumber(int64(number)).MaxAttempts(1)
		_, err := client.Once(background, name, tick, func(context.Context, *lockservice.JobRun) error { return failure })
		expect(t, err, lockservice.ErrTickFailed)
		expect(t, err, failure)
	}
}

func TestAPanicOfAJobReleasesItsLock(t *testing.T) {
	client, name := connect(t)
	defer func() {
		if recover() != "broken" {
			t.Error("the panic has not reached the caller")
		}
		expectHolder(t, client, name, false)
	}()
	client.Once(background, name, lockservice.Every(time.Hour), func(context.Context, *lockservice.JobRun) error {
		panic("broken")
	})
}

func TestBadOptionsOfJobsAndElectionsFailAtOnce(t *testing.T) {
	client, name := connect(t)
	once := func(tick lockservice.Tick, options ...lockservice.LockOption) error {
		_, err := client.Once(background, name, tick, func(context.Context, *lockservice.JobRun) error { return nil }, options...)
		return err
	}
	elect := func(options ...lockservice.LockOption) error {
		return client.Elect(background, name, func(context.Context, *lockservice.Lock) error { return nil }, options...)
	}
	for words, err := range map[string]error{
		"Every or TickNumber": once(lockservice.Tick{}),
		"everyMs":             once(lockservice.Every(time.Millisecond)),
		"leave Shared out":    once(lockservice.TickNumber(1), lockservice.Shared()),
		"only for Elect":      once(lockservice.TickNumber(1), lockservice.AdvertiseInstance("web", "a")),
		"to advertise":        elect(lockservice.LeaderTag("primary")),
		"as a registration":   elect(lockservice.Advertise(nil)),
		"1 to 64 characters":  elect(lockservice.AdvertiseInstance("web", "a"), lockservice.LeaderTag("")),
	} {
		if err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("got %v instead of an error with %q", err, words)
		}
	}
}
