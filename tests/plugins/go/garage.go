// Package garage uses all of the Go module that its template does not, and has two kinds.
package garage

import (
	"fmt"
	"strings"
	"time"

	"konductor.io/plugin"
)

// Plugin is garage.so.
var Plugin = plugin.New("garage", "2.0.0-rc.1", garage, trapDoor)

type spec struct {
	Bays  []string `json:"bays" min:"1" max:"9" doc:"bays are the names of the bays."`
	Floor int      `json:"floor,omitempty" doc:"floor is any number, even */ or \"??/\" or \\ or é."`
}

type fields struct {
	Plate   string           `json:"plate,omitempty" max:"253" doc:"plate is the car's number."`
	MaxStay *plugin.Duration `json:"maxStay,omitempty" min:"1s" max:"24h" doc:"maxStay is when the car must leave."`
	Wide    bool             `json:"wide,omitempty" doc:"wide is true for a lorry."`
}

type status struct {
	Last  string `json:"last,omitempty" doc:"last is the plate of the last holder in the queue."`
	Dents int    `json:"dents,omitempty" doc:"dents is how many cars in a row have failed."`
}

type primitive = plugin.Primitive[spec, fields, struct{}, status]

var garage = plugin.Kind[spec, fields, struct{}, status]{
	Group:     "cars.example.com",
	Primitive: plugin.Resource{Kind: "CarPark", Short: "park", Doc: "A CarPark has bays."},
	Claim:     plugin.Resource{Kind: "Entry", Plural: "entries", Doc: "An Entry asks for a bay."},
	Verbs: []plugin.Verb{
		{Name: "run", Action: plugin.Run, Flags: []string{"plate", "maxStay", "wide", "cars"}, Summary: "Park"},
		{Name: "set", Action: plugin.Set, Flags: []string{"floor"}, Summary: "Change a CarPark"},
		{Name: "pause", Action: plugin.Pause, Summary: "Close a CarPark"},
		{Name: "resume", Action: plugin.Resume, Summary: "Open a CarPark again"},
	},
	UnitsField: "cars", IdentityField: "plate", GivenWord: "bay", CountsFailures: true, Pauses: true,
	Decide: decide, Describe: describe,
}

func decide(p *primitive, d *plugin.Decision) error {
	p.Status.Dents = p.FailuresInARow
	taken := map[string]bool{}
	for _, claim := range p.Claims {
		if !claim.Holds {
			continue
		}
		taken[claim.Given], p.Status.Last = true, claim.Fields.Plate
		if end := endOf(claim); end.After(p.Now) {
			d.LookAgainAt(end)
		} else if !end.IsZero() {
			d.Revoke(claim, "Overstayed", fmt.Sprintf("%s has stayed %s", claim.Fields.Plate, claim.Fields.MaxStay), time.Second)
			d.Event("Towed", "a car must leave")
		}
	}
	for _, claim := range p.Claims {
		if claim.Holds {
			continue
		}
		bay := freeBay(p.Spec, taken)
		if claim.Fields.Wide || claim.Units > 1 {
			d.Deny(claim, "TooWide", fmt.Sprintf("wide %t, %d cars", claim.Fields.Wide, claim.Units))
		} else if bay != "" && d.GrantValue(claim, bay) {
			taken[bay] = true
		} else {
			d.Wait(claim, "Full", "all bays are taken")
		}
	}
	return nil
}

func freeBay(of spec, taken map[string]bool) string {
	for _, bay := range of.Bays {
		if !taken[bay] {
			return bay
		}
	}
	return ""
}

func endOf(claim plugin.Claim[fields]) time.Time {
	if claim.Fields.MaxStay == nil || claim.GrantedAt.IsZero() {
		return time.Time{}
	}
	return claim.GrantedAt.Add(claim.Fields.MaxStay.Duration)
}

func describe(p *primitive, f *plugin.Facts) error {
	var holders []plugin.AnyClaim
	for _, claim := range p.Claims {
		if claim.Holds {
			holders = append(holders, claim)
			f.ChangesAt(endOf(claim))
		} else if end := endOf(p.Claims[0]); !end.IsZero() {
			f.Until(claim, end)
		} else {
			f.Behind(claim, holders...)
		}
	}
	f.Usage(len(p.Spec.Bays), len(holders), "")
	f.Remark(fmt.Sprintf("it is on floor %d", p.Spec.Floor))
	return nil
}

type trap struct {
	Open bool `json:"open,omitempty" doc:"open makes Decide follow a nil pointer, if a claim has the holder mouse."`
}

var trapDoor = plugin.Kind[trap, struct{}, struct{}, struct{}]{
	Group:     "cars.example.com",
	Primitive: plugin.Resource{Kind: "Trap", Doc: "A Trap grants all claims."},
	Claim:     plugin.Resource{Kind: "Visit", Doc: "A Visit asks for a Trap."},
	Verbs:     []plugin.Verb{{Name: "create", Action: plugin.Create, Flags: []string{"open"}, Summary: "Create a Trap"}},
	Decide: func(p *plugin.Primitive[trap, struct{}, struct{}, struct{}], d *plugin.Decision) error {
		if len(p.Claims) == 7 { // kondctl plugin verify must not take this garbage for a leak
			d.Event("Crowded", strings.Clone(strings.Repeat("x", 40<<20)[:1]))
		}
		for _, claim := range p.Claims {
			if !claim.Holds && d.Grant(claim) && p.Spec.Open && claim.Holder == "mouse" {
				*floor++
			}
		}
		return nil
	},
}

var floor *int
