// The driver of `make bench`. It plays the clients of Konductor and, for the floor, the operator as well: the same
// objects, the same verbs, bodies of the same size, each seen through a watch, and no Konductor. What it measures
// comes out as one JSON object a line.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"
)

type options struct {
	kubeconfig string
	opener     string
	client     string
	namespace  string
	number     int
	rounds     int
	holders    int
	waiting    int
	workers    int
	others     int
	rate       int
	steady     time.Duration
	window     time.Duration
	identity   string
	keys       bool
}

type command struct {
	name    string
	summary string
	run     func(context.Context, *options) error
}

var commands = []command{
	{"floor-acquire", "rounds of create, record, tell; seen by the client. No Konductor may run", floorAcquire},
	{"acquire", "the same rounds against a running Konductor", acquire},
	{"floor-block", "rounds of create, record, tell, delete; until the delete is answered. No Konductor may run", floorBlock},
	{"floor-handoff", "rounds of delete, record, tell; seen by the next waiter. No Konductor may run", floorHandoff},
	{"handoff", "the same rounds against a running Konductor", handoff},
	{"lease", "rounds of create, and of delete: until a client sees that it has the Lease. Against a running Konductor", leaseRounds},
	{"raw-patches", "number status patches of as many claims, by workers at a time. No Konductor may run", rawPatches},
	{"grants", "number claims wait; one patch raises the limit; until all are seen granted", grants},
	{"floor-release", "rounds of one status patch, seen by number watchers of the object. No Konductor may run", floorRelease},
	{"release", "rounds of the last of number arrivals, seen by number watchers of the barrier, against a running Konductor", releaseRounds},
	{"wait", "number claims that wait, of a semaphore with no permits", wait},
	{"claims", "holders claims that hold, and waiting claims that wait, for the next three commands", makeClaims},
	{"list", "reads all claims of the cluster, page by page as the operator does", listClaims},
	{"hand-on", "rounds of a handoff among these claims; before each, one more claim comes to wait", handOnClaims},
	{"first-grant", "frees a permit of theirs while no operator runs; until the next claim is seen granted", firstGrant},
	{"readers", "an RWLock with holders readers, for the next command", makeReaders},
	{"read", "rounds of acquire, by one more reader of this RWLock", readRounds},
	{"others", "others pods, that the next two commands change at a rate", makeOthers},
	{"floor-pods", "number claims of pods, which are force-deleted at once; the driver ends each claim. No Konductor may run", floorPods},
	{"pods", "the same against a running Konductor", podsGone},
	{"floor-gated", "rounds of a pod's end, expire, record, tell, open the next pod's gate. No Konductor may run", floorGated},
	{"gated", "the same rounds against a running Konductor; a pod must hold the only permit of the semaphore", gatedRounds},
	{"elect", "contends for a native Lease as identity, and says when it leads; until it is told to end", elect},
	{"watch", "follows objects of a few types, decodes them, and does nothing else; until it is told to end", watchOnly},
	{"clear", "deletes the claims and primitives of the namespace", clearAll},
}

var printing sync.Mutex

// say prints one line; whoever started us reads it while we go on.
func say(fields map[string]any) {
	printing.Lock()
	defer printing.Unlock()
	if err := json.NewEncoder(os.Stdout).Encode(fields); err != nil {
		os.Exit(1) // nobody reads any more
	}
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// pause is the time between two rounds: of no fixed length, so that rounds fall in step with nothing.
func pause(ctx context.Context, from, to time.Duration) {
	length := from + time.Duration(rand.Int63n(int64(to-from)+1))
	select {
	case <-ctx.Done():
	case <-time.After(length):
	}
}

func parse(arguments []string) (*command, *options, error) {
	if len(arguments) == 0 {
		return nil, nil, fmt.Errorf("no command")
	}
	o := &options{}
	flags := flag.NewFlagSet(arguments[0], flag.ContinueOnError)
	flags.StringVar(&o.kubeconfig, "kubeconfig", "", "how to reach the API server")
	flags.StringVar(&o.opener, "opener", "", "the kubeconfig with which floor-gated opens gates")
	flags.StringVar(&o.client, "client", "", "another kubeconfig for the client of floor-block, but not for the stand-in")
	flags.StringVar(&o.namespace, "namespace", "default", "where to work")
	flags.IntVar(&o.number, "number", 1000, "how many claims, or watchers")
	flags.IntVar(&o.rounds, "rounds", 20, "rounds that count; of acquires and handoffs three before them do not")
	flags.IntVar(&o.holders, "holders", 10, "claims that hold during the rounds of a handoff")
	flags.IntVar(&o.waiting, "waiting", 0, "claims that wait at the end of the rounds of a handoff; 0: only the next one does")
	flags.IntVar(&o.workers, "workers", 32, "requests at a time")
	flags.IntVar(&o.others, "others", 10000, "other pods")
	flags.IntVar(&o.rate, "rate", 200, "changes of other pods a second")
	flags.DurationVar(&o.steady, "steady", 10*time.Second, "how long only the other pods change")
	flags.DurationVar(&o.window, "window", 3*time.Second, "over which the cost of the release is counted")
	flags.StringVar(&o.identity, "identity", "", "who contends")
	flags.BoolVar(&o.keys, "keys", false, "of claims and hand-on: each holder has a key of its own, and claims wait only for their keys")
	if err := flags.Parse(arguments[1:]); err != nil {
		return nil, nil, err
	}
	for i := range commands {
		if commands[i].name == arguments[0] {
			return &commands[i], o, nil
		}
	}
	return nil, nil, fmt.Errorf("no command %q", arguments[0])
}

func main() {
	chosen, o, err := parse(os.Args[1:])
	if err != nil {
		fmt.Fprintf(os.Stderr, "driver: %v\n", err)
		for _, c := range commands {
			fmt.Fprintf(os.Stderr, "  %-14s %s\n", c.name, c.summary)
		}
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := chosen.run(ctx, o); err != nil {
		fmt.Fprintf(os.Stderr, "driver: %s: %v\n", chosen.name, err)
		os.Exit(1)
	}
}
