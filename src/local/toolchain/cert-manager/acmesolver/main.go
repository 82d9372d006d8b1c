// Command acmesolver is cert-manager's answer to an authority that asks for a page.
package main

import (
	"flag"
	"log"

	"github.com/go-logr/stdr"

	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
)

func main() {
	var one solver.HTTP01Solver
	flag.IntVar(&one.ListenPort, "listen-port", 8089, "")
	flag.StringVar(&one.Domain, "domain", "", "")
	flag.StringVar(&one.Token, "token", "", "")
	flag.StringVar(&one.Key, "key", "", "")
	flag.Parse()
	log.Fatal(one.Listen(stdr.New(log.Default())))
}
