//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"lockservice.invalid/lockservice"
)

// A part is a holder, a candidate or the caller of a job, whose work follows orders. Part.java has them.
type part struct{ name, id string }

// jobs has a context.CancelFunc for the id of each part that has called Once.
var jobs sync.Map

type ownError struct{ cause error }

func (ownError) Error() string   { return "a bad record" }
func (e ownError) Unwrap() error { return e.cause }

func (p part) hold(ctx context.Context, waitMs string) error {
	if waitMs != "" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, ms(waitMs))
		defer cancel()
	}
	err := client.WithLock(ctx, p.name, p.work)
	if errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, lockservice.ErrUnavailable) {
		err = lockservice.ErrLockHeld
	}
	return p.ended(err)
}

func (p part) stand(ctx context.Context, retries bool) error {
	var options []lockservice.LockOption
	if retries {
		options = append(options, lockservice.RetryOnError())
	}
	return p.ended(client.Elect(ctx, p.name, p.work, options...))
}

func (p part) advertise(ctx context.Context, words string) error {
	instance, tag, hasTag := strings.Cut(words, ",")
	options := []lockservice.LockOption{lockservice.Advertise(registration.Load()), lockservice.RetryOnError()}
	if service, id, isNamed := strings.Cut(instance, "/"); isNamed {
		options[0] = lockservice.AdvertiseInstance(service, id)
	}
	if hasTag {
		options = append(options, lockservice.LeaderTag(tag))
	}
	return p.ended(client.Elect(ctx, p.name, p.work, options...))
}

func (p part) once(ctx context.Context, words string) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	jobs.Store(p.id, cancel)
	ranHere, err := client.Once(ctx, p.name, tickOf(words), func(ctx context.Context, run *lockservice.JobRun) error {
		fmt.Println(p.id, "runs", run.Lock.Token, run.Tick, run.Attempt, time.Now().UnixMilli())
		return p.work(ctx, run.Lock)
	})
	if errors.As(err, &ownError{}) {
		fmt.Println(p.id, "cause own")
	}
	var result any = ranHere
	if failed := (&lockservice.Error{Code: "cancelled"}); errors.As(err, &failed) || errors.Is(err, context.Canceled) {
		result = fmt.Sprint("error ", failed.Code, " ", err)
	} else if err != nil {
		result = outcome(err)
	}
	_, err = fmt.Println(p.id, "ended", result)
	return err
}

func tickOf(words string) (tick lockservice.Tick) {
	for _, word := range strings.Split(words, ",") {
		key, value, _ := strings.Cut(word, "=")
		switch number, _ := strconv.Atoi(value); {
		case key == "tick":
			tick = lockservice.TickNumber(int64(number))
		case key == "every" && tick == lockservice.Tick{}:
			tick = lockservice.Every(ms(value))
		case key == "every":
			tick = tick.NextIn(ms(value))
		case key == "attempts":
			tick = tick.MaxAttempts(number)
		case key == "wait":
			tick = tick.WaitAtMost(ms(value))
		}
	}
	return tick
}

func (p part) ended(err error) error {
	_, err = fmt.Println(p.id, "ended", outcome(err))
	return err
}

func (p part) work(ctx context.Context, lock *lockservice.Lock) error {
	fmt.Println(p.id, "begins", lock.Token)
	file := fmt.Sprint(p.id, ".", lock.Token)
	for isTold := false; ; time.Sleep(50 * time.Millisecond) {
		if !isTold && ctx.Err() != nil {
			isTold = true
			fmt.Println(p.id, "told", lock.Token)
		}
		order, err := os.ReadFile(file)
		if err != nil {
			continue
		}
		os.Remove(file)
		write, end, _ := strings.Cut(string(order), " ")
		if write == "state" {
			fmt.Println(p.id, "wrote", lock.Token, lock.State())
		} else if write != "-" {
			err = p.write(write, lock)
		}
		switch {
		case end == "throw" && err != nil:
			return err
		case end == "wrap" && err != nil:
			return ownError{err}
		case end == "resign":
			if err := lock.StepDown(); err != nil {
				return err
			}
		case end == "fail":
			return ownError{}
		case end == "return":
			return nil
		}
	}
}

func (p part) write(how string, lock *lockservice.Lock) error {
	size, options := 1, []lockservice.WriteOption{lockservice.FencedBy(lock.Sequencer)}
	switch how {
	case "flood":
		size = 2000
	case "unfenced":
		options = nil
	}
	result, err := client.Write(context.Background(), p.name+"-data", make([]byte, size), options...)
	if err != nil {
		result = outcome(err)
	}
	fmt.Println(p.id, "wrote", lock.Token, result)
	return err
}
