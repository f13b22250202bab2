// Holder is the program with which sdk/conformance tests this SDK. The README there has its contract.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	konductor "konductor.io/sdk/go"
)

var (
	kind      = flag.String("kind", "semaphore", "kind of the object")
	namespace = flag.String("namespace", "", "namespace of the claim")
	ttl       = flag.Duration("ttl", 0, "TTL of the claim")
	wait      = flag.Bool("wait", false, "wait for the grant")
	timeout   = flag.Duration("timeout", 0, "give up waiting after this time")
	permits   = flag.Int("permits", 1, "how many permits to take")
	count     = flag.Int("count", 1, "how many items or units to take")
	read      = flag.Bool("read", false, "share the lock with other readers")
	fail      = flag.Bool("fail", false, "let the work fail")
	times     = flag.Int("times", 1, "how often to take units")
	callers   = flag.Int("callers", 1, "how many goroutines take units")
	ownKeys   = flag.Bool("own-keys", false, "give each caller its number as its key")
	charge    = flag.Int("charge", 0, "how many units to charge after each call")
	pause     = flag.Duration("pause", 0, "pause the rate instead")
	header    = flag.String("retry-after", "", "pause the rate for this value of the header instead")
	key       = flag.String("key", "", "key of the claim")
	holder    = flag.String("holder", "", "name of the holder")
)

func main() {
	flag.Parse()
	if err := hold(flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "holder:", err)
		os.Exit(exitCode(err))
	}
}

func hold(name string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		return err
	}
	client, err := konductor.NewClient(config, *namespace)
	if err != nil {
		return err
	}
	options := []konductor.Option{konductor.WithTTL(*ttl), konductor.WithWaitTimeout(*timeout)}
	if *holder != "" {
		options = append(options, konductor.WithHolder(*holder))
	}
	switch *kind {
	case "semaphore":
		return holdUnits(ctx, keyed(client.Semaphore(name, options...)), *permits)
	case "pool":
		return holdUnits(ctx, client.Pool(name, options...), *count)
	case "lease":
		return holdLock(ctx, client.Lease(name, options...))
	case "rwlock":
		if *read {
			return holdLock(ctx, client.RWLock(name, options...).Reader())
		}
		return holdLock(ctx, client.RWLock(name, options...))
	case "once":
		return keyed(client.Once(name, options...)).Do(ctx, work)
	case "ratelimit":
		return take(ctx, keyed(client.RateLimit(name, options...)))
	case "window":
		return pass(ctx, client.Window(name, options...))
	case "barrier":
		return client.Barrier(name).Wait(ctx)
	case "gate":
		return client.Gate(name).Wait(ctx)
	}
	return fmt.Errorf("there is no kind %q", *kind)
}

func keyed[T interface{ Key(string) T }](primitive T) T {
	if *key == "" {
		return primitive
	}
	return primitive.Key(*key)
}

type workFunc = func(context.Context, *konductor.Held) error

type withUnits interface {
	Do(context.Context, int, workFunc) error
	TryAcquire(context.Context, int) (*konductor.Held, error)
}

type lock interface {
	Do(context.Context, workFunc) error
	TryAcquire(context.Context) (*konductor.Held, error)
}

func holdUnits(ctx context.Context, primitive withUnits, n int) error {
	if *wait {
		return primitive.Do(ctx, n, work)
	}
	return workAndRelease(primitive.TryAcquire(ctx, n))
}

func holdLock(ctx context.Context, primitive lock) error {
	if *wait {
		return primitive.Do(ctx, work)
	}
	return workAndRelease(primitive.TryAcquire(ctx))
}

func workAndRelease(held *konductor.Held, err error) error {
	if err != nil {
		return err
	}
	err = work(held.Context(), held)
	return errors.Join(err, held.Release())
}

func take(ctx context.Context, rate konductor.RateLimit) error {
	if *pause != 0 {
		return rate.Pause(ctx, *pause)
	}
	if *header != "" {
		return rate.PauseRetryAfter(ctx, *header)
	}
	failures := make([]error, *callers)
	var running sync.WaitGroup
	for number := range *callers {
		own := rate
		if *ownKeys {
			own = rate.Key(strconv.Itoa(number))
		}
		running.Go(func() { failures[number] = call(ctx, own) })
	}
	running.Wait()
	return cmp.Or(failures...)
}

func call(ctx context.Context, rate konductor.RateLimit) error {
	takeN := rate.TryN
	if *wait {
		takeN = rate.WaitN
	}
	for range *times {
		if err := takeN(ctx, *count); err != nil {
			return err
		}
		at := time.Now()
		remainder, err := rate.Charge(ctx, *charge)
		if err != nil {
			return err
		}
		printLine(at, 0, strconv.Itoa(remainder))
	}
	return nil
}

func pass(ctx context.Context, window konductor.Window) error {
	ask := window.Try
	if *wait {
		ask = window.Wait
	}
	if err := ask(ctx); err != nil {
		return err
	}
	printLine(time.Now(), 0, "")
	return nil
}

func printLine(at time.Time, token int64, items string) {
	fmt.Println(strings.TrimSpace(fmt.Sprintf("%d.%06d %d %s", at.Unix(), at.Nanosecond()/1000, token, items)))
}

// work ignores a context that a loss has ended, so that only Check can report the loss.
func work(ctx context.Context, held *konductor.Held) error {
	inputEnded := make(chan struct{})
	go func() {
		io.Copy(io.Discard, os.Stdin)
		close(inputEnded)
	}()
	for {
		now, cancelled := time.Now(), ctx.Err()
		if err := cmp.Or(held.Check(), cancelled); err != nil {
			return err
		}
		printLine(now, held.Token(), held.Item())
		select {
		case <-inputEnded:
			if *fail {
				return errors.New("the work has failed")
			}
			return nil
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func exitCode(err error) int {
	switch {
	case errors.Is(err, konductor.ErrLost):
		return 125
	case errors.Is(err, context.Canceled):
		return 143
	case errors.Is(err, konductor.ErrBusy):
		return 3
	case errors.Is(err, konductor.ErrNotFound):
		return 4
	case errors.Is(err, konductor.ErrRefused):
		return 5
	case errors.Is(err, konductor.ErrNoAnswer):
		return 6
	case errors.Is(err, context.DeadlineExceeded):
		return 124
	}
	return 1
}
