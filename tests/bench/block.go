// block KUBECONFIG NAMESPACE GOROUTINES: for each line of its input, so many goroutines enter and leave a block of the
// Go SDK at once, and it prints the milliseconds.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	konductor "konductor.io/sdk/go"
)

func main() {
	config, err := clientcmd.BuildConfigFromFlags("", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	client, err := konductor.NewClient(config, os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	goroutines, err := strconv.Atoi(os.Args[3])
	if err != nil {
		log.Fatal(err)
	}
	quiet := klog.NewContext(context.Background(), klog.Logger{}) // otherwise each long wait logs a line
	nothing := func(context.Context, *konductor.Held) error { return nil }
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		began := time.Now()
		var all sync.WaitGroup
		all.Add(goroutines)
		for range goroutines {
			go func() {
				defer all.Done()
				if err := client.Semaphore("q").Do(quiet, 1, nothing); err != nil {
					log.Fatal(err)
				}
			}()
		}
		all.Wait()
		fmt.Println(time.Since(began).Seconds() * 1000)
	}
}
