// block KUBECONFIG NAMESPACE: for each line of its input, enters and leaves a block of the Go SDK, and prints the
// milliseconds.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"k8s.io/client-go/tools/clientcmd"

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
	nothing := func(context.Context, *konductor.Held) error { return nil }
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		began := time.Now()
		if err := client.Semaphore("q").Do(context.Background(), 1, nothing); err != nil {
			log.Fatal(err)
		}
		fmt.Println(time.Since(began).Seconds() * 1000)
	}
}
