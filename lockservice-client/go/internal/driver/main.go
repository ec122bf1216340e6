//go:build linux

// Driver does what the shared scenarios say. Driver.java has the commands.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"runtime"
	"sort"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
	"unsafe"

	"lockservice.invalid/lockservice"
	"lockservice.invalid/lockservice/internal/count"
)

var (
	client       *lockservice.Client
	held         atomic.Pointer[lockservice.Lock]
	registration atomic.Pointer[lockservice.Registration]
	unknownKey   atomic.Pointer[string]
)

func main() {
	var err error
	client, err = lockservice.New(lockservice.Options{
		Lease: ms(os.Args[1]), Timeout: ms(os.Args[2]), NoDiscovery: os.Getenv("DRIVER_DISCOVERS") != "1",
		NoChannel: os.Getenv("DRIVER_HTTP") == "1", StartInBackground: os.Getenv("DRIVER_BACKGROUND") == "1",
	})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	lines := bufio.NewScanner(os.Stdin)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		words := append(strings.Split(lines.Text(), "\t"), "", "", "")
		go func() {
			result, err := run(context.Background(), words[0], words[1], words[2], words[3])
			if err != nil {
				result = outcome(err)
			}
			fmt.Println(words[0]+":", result)
		}()
	}
}

func outcome(err error) string {
	failed := &lockservice.Error{}
	switch {
	case err == nil:
		return "ok"
	case errors.As(err, &ownError{}):
		failed.Code = "own"
	default:
		errors.As(err, &failed)
	}
	return fmt.Sprint("error ", failed.Code, " ", err)
}

func ms(number string) time.Duration {
	duration, _ := time.ParseDuration(number + "ms")
	return duration
}

// nanos reads the monotonic clock that all processes share, which package time hides.
func nanos() int64 {
	var now syscall.Timespec
	syscall.Syscall(syscall.SYS_CLOCK_GETTIME, 1, uintptr(unsafe.Pointer(&now)), 0)
	return now.Nano()
}

func run(ctx context.Context, verb, name, second, third string) (any, error) {
	switch verb {
	case "lock":
		return lock(ctx, name, second)
	case "work":
		return "ok", work(ctx, name, second, third != "")
	case "nest":
		return "ok", nest(ctx, name, second)
	case "hold":
		return "ok", part{name, second}.hold(ctx, third)
	case "stand":
		return "ok", part{name, second}.stand(ctx, third != "")
	case "advertise":
		return "ok", part{name, second}.advertise(ctx, third)
	case "once":
		return "ok", part{name, second}.once(ctx, third)
	case "cancel":
		cancel, _ := jobs.Load(name)
		cancel.(context.CancelFunc)()
		return "ok", nil
	case "cycle":
		return "ok", cycle(ctx, name, second)
	case "many":
		return "ok", many(ctx, name, second)
	case "further":
		return count.Attempts.Load() - count.Calls.Load(), nil
	case "heap":
		var memory runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&memory)
		// The stacks count, so that a leak of goroutines shows.
		return memory.HeapAlloc + memory.StackInuse, nil
	case "close":
		return "ok", client.Close()
	case "remaining":
		return held.Load().Remaining().Milliseconds(), nil
	case "release":
		return "ok", held.Load().Release(ctx)
	case "elect":
		return "ok", client.Elect(ctx, name, lead, lockservice.Note("go"))
	case "leader":
		leader, err := client.Leader(ctx, name)
		if leader == nil {
			return "-", err
		}
		return leader.Note, nil
	case "fenced":
		lock := held.Load()
		version, err := client.Write(ctx, name, []byte("fenced"), lockservice.FencedBy(lock.Sequencer))
		return fmt.Sprint(lock.Token, " ", version), err
	case "register":
		instance := lockservice.Instance{ID: second, Address: "10.0.0.7", Port: 8080, Tags: []string{second}}
		return "ok", keep(client.Register(ctx, name, instance))
	case "checked":
		port, _ := strconv.Atoi(third)
		instance := lockservice.Instance{ID: second, Address: "127.0.0.1", Port: port}
		check := lockservice.Check(map[string]any{"http": "/" + second, "intervalMs": 500})
		return "ok", keep(client.RegisterWith(ctx, name, instance, check, lockservice.Down("starting")))
	case "started":
		return "ok", registration.Load().WaitStarted(ctx)
	case "report":
		return "ok", report(ctx, name, second)
	case "deregister":
		return "ok", registration.Load().Close(ctx)
	case "tree":
		return "ok", client.WatchDirectory(ctx, name, printFiles)
	case "leaders":
		return "ok", client.WatchLeader(ctx, name, func(leader *lockservice.Leader) error {
			if leader == nil {
				leader = &lockservice.Leader{Note: "-"}
			}
			_, err := fmt.Println("led by", leader.Note)
			return err
		})
	case "resolve":
		instances, err := client.Resolve(ctx, name, second)
		var found []string
		for _, each := range instances {
			found = append(found, fmt.Sprintf("%s@%s:%d", each.ID, each.Address, each.Port))
		}
		return found, err
	case "follow":
		return "ok", client.Follow(ctx, name, func(all []lockservice.Instance) error {
			for _, each := range all {
				fmt.Println("follows", each.ID)
			}
			return nil
		})
	case "delete":
		if second == "" {
			return client.Delete(ctx, name)
		}
		return client.Delete(ctx, name, lockservice.IfVersion(second))
	case "list":
		names, err := client.List(ctx, name)
		return "[" + strings.Join(names, ",") + "]", err
	case "read":
		file, err := client.Read(ctx, name)
		if err != nil {
			return nil, err
		}
		return string(file.Content) + " " + file.Version, nil
	case "write":
		return write(ctx, name, second, third)
	case "watch":
		return "ok", client.Watch(ctx, name, func(file *lockservice.File) error {
			if file == nil {
				file = &lockservice.File{Content: []byte("-")}
			}
			_, err := fmt.Println("seen", string(file.Content))
			return err
		})
	case "ephemeral":
		session, err := client.Session(ctx)
		if err == nil {
			_, err = session.Do(ctx, lockservice.Request{Method: "PUT", Path: name})
		}
		return "ok", err
	case "get":
		response, err := client.Do(ctx, lockservice.Request{Method: "GET", Path: name})
		if err != nil {
			return nil, err
		}
		return strings.TrimSpace(string(response.Body)), nil
	}
	return nil, errors.New("no such command")
}

func keep(registered *lockservice.Registration, err error) error {
	if err == nil {
		registration.Store(registered)
	}
	return err
}

func report(ctx context.Context, status, reason string) error {
	switch status {
	case "up":
		return registration.Load().ReportUp(ctx)
	case "down":
		return registration.Load().ReportDown(ctx, reason)
	}
	return registration.Load().Drain(ctx, reason)
}

func printFiles(files map[string]lockservice.File) error {
	var all []string
	for leaf, file := range files {
		all = append(all, fmt.Sprintf("%s=%.4x@%s", leaf, file.Content, file.Version))
	}
	sort.Strings(all)
	_, err := fmt.Println("files [" + strings.Join(all, ",") + "]")
	return err
}

func lock(ctx context.Context, name, waitMs string) (any, error) {
	acquire := client.Lock
	if waitMs == "0" {
		acquire = client.TryLock
	} else if waitMs != "" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, ms(waitMs))
		defer cancel()
	}
	lock, err := acquire(ctx, name)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, lockservice.ErrLockHeld
	} else if err != nil {
		return nil, err
	}
	held.Store(lock)
	go func() {
		<-lock.Context().Done()
		fmt.Println("lost")
	}()
	return lock.Token, nil
}

func work(ctx context.Context, name, end string, looks bool) error {
	return client.WithLock(ctx, name, func(ctx context.Context, lock *lockservice.Lock) error {
		fmt.Println("works", name, lock.Token)
		for _, err := os.Stat(end); err != nil; _, err = os.Stat(end) {
			if looks && ctx.Err() != nil {
				looks = false
				fmt.Println("told", name)
			}
			time.Sleep(50 * time.Millisecond)
		}
		return nil
	})
}

func nest(ctx context.Context, name, end string) error {
	return client.WithLock(ctx, name, func(_ context.Context, lock *lockservice.Lock) error {
		fmt.Println("works", name, lock.Token)
		for _, err := os.Stat(end); err != nil; _, err = os.Stat(end) {
			time.Sleep(50 * time.Millisecond)
		}
		return client.WithLock(lock.StepContext(), name+"-inner", func(_ context.Context, inner *lockservice.Lock) error {
			_, err := client.Write(inner.StepContext(), name+"-data", nil, lockservice.FencedBy(inner.Sequencer))
			return err
		})
	})
}

func cycle(ctx context.Context, name, times string) (err error) {
	for count, _ := strconv.Atoi(times); count > 0 && err == nil; count-- {
		err = client.WithLock(ctx, name, func(context.Context, *lockservice.Lock) error {
			time.Sleep(5 * time.Millisecond)
			return nil
		})
	}
	return err
}

func many(ctx context.Context, prefix, number string) (err error) {
	count, _ := strconv.Atoi(number)
	results := make(chan error, count)
	for i := 0; i < count; i++ {
		go func(name string) {
			_, err := lock(ctx, name, "")
			results <- err
		}(fmt.Sprint(prefix, i))
	}
	for ; count > 0 && err == nil; count-- {
		err = <-results
	}
	return err
}

func lead(_ context.Context, lock *lockservice.Lock) error {
	held.Store(lock)
	fmt.Println("leads", lock.Token, nanos())
	for now := nanos(); lock.Held(); now = nanos() {
		fmt.Println("believes", lock.Token, now)
		time.Sleep(50 * time.Millisecond)
	}
	fmt.Println("stopped", lock.Token)
	return nil
}

func write(ctx context.Context, name, content, version string) (any, error) {
	var options []lockservice.WriteOption
	if version == "-" {
		options = append(options, lockservice.IfMissing())
	} else if version != "" {
		options = append(options, lockservice.IfVersion(version))
	}
	if key := unknownKey.Swap(nil); key != nil {
		options = append(options, lockservice.Repeating(*key))
	}
	written, err := client.Write(ctx, name, []byte(content), options...)
	if unknown := (&lockservice.Error{}); errors.Is(err, lockservice.ErrOutcomeUnknown) && errors.As(err, &unknown) {
		unknownKey.Store(&unknown.Key)
	}
	return written, err
}
