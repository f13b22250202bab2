package konductor

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

const defaultGroup = "sync.konductor.io"

// A Kind describes a kind that grants, as its plugin declares it. You need one only for [Client.Custom].
//
//	var bookshelf = konductor.Kind{
//		Name: "Bookshelf", Resource: "bookshelves", ClaimName: "Loan", ClaimResource: "loans", Field: "shelf",
//	}
type Kind struct {
	Group                    string // of the API; the default is sync.konductor.io
	Name, Resource           string // of the primitive: its kind and its plural, as `kubectl api-resources` prints them
	ClaimName, ClaimResource string // the same of its claims
	Field                    string // of a claim's spec that names the primitive; the default is Name in lower case
	UnitsField               string // of a claim's spec that says how much it asks for, if it has one

	// UseWithin is set if a grant is used up and not held, as that of a RateLimit. An older grant is void.
	// It must be the time that the plugin declares as use_within, which the client cannot look up.
	UseWithin time.Duration
	// HoldersReport is true if a holder reports the outcome of its work, as that of a Once.
	HoldersReport bool
}

var (
	semaphoreKind = Kind{Name: "Semaphore", Resource: "semaphores", ClaimName: "Permit", ClaimResource: "permits", UnitsField: "permits"}
	leaseKind     = Kind{Name: "Lease", Resource: "leases", ClaimName: "LeaseRequest", ClaimResource: "leaserequests"}
	poolKind      = Kind{Name: "Pool", Resource: "pools", ClaimName: "PoolClaim", ClaimResource: "poolclaims", UnitsField: "count"}
	rwLockKind    = Kind{Name: "RWLock", Resource: "rwlocks", ClaimName: "RWLockClaim", ClaimResource: "rwlockclaims", Field: "rwLock"}
	onceKind      = Kind{Name: "Once", Resource: "onces", ClaimName: "OnceClaim", ClaimResource: "onceclaims", HoldersReport: true}
	rateLimitKind = Kind{Name: "RateLimit", Resource: "ratelimits", ClaimName: "RateLimitClaim", ClaimResource: "ratelimitclaims",
		Field: "rateLimit", UnitsField: "count", UseWithin: 5 * time.Second}
	windowKind  = Kind{Name: "Window", Resource: "windows", ClaimName: "WindowClaim", ClaimResource: "windowclaims", UseWithin: 5 * time.Second}
	barrierKind = Kind{Name: "Barrier", Resource: "barriers", ClaimName: "Arrival", ClaimResource: "arrivals"}
	gateKind    = Kind{Name: "Gate", Resource: "gates"}
)

func (k Kind) singular() string { return strings.ToLower(k.Name) }
func (k Kind) field() string    { return cmp.Or(k.Field, k.singular()) }
func (k Kind) isConsumed() bool { return k.UseWithin > 0 }

func (k Kind) groupVersion() schema.GroupVersion {
	return schema.GroupVersion{Group: cmp.Or(k.Group, defaultGroup), Version: "v1"}
}

func (k Kind) primitives() schema.GroupVersionResource {
	return k.groupVersion().WithResource(k.Resource)
}

func (k Kind) claims() schema.GroupVersionResource {
	return k.groupVersion().WithResource(k.ClaimResource)
}
