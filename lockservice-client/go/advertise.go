package lockservice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
)

// An instanceName identifies an instance in the registry.
type instanceName struct{ service, id string }

const longestTag = 64

// unadvertised is the failure of a request for the tag. RetryOnError does not apply to it.
type unadvertised struct{ error }

func (u unadvertised) Unwrap() error { return u.error }

// Advertise gives a registered instance the tag "leader" for exactly as long as the candidate holds the lock, so that
// callers can route to the leader. Only [Client.Elect] accepts this option. If the cell rejects the tag, Elect returns
// that error, even with [RetryOnError].
func Advertise(registration *Registration) LockOption {
	if registration == nil {
		return AdvertiseInstance("", "")
	}
	return AdvertiseInstance(registration.instance.service, registration.instance.id)
}

// AdvertiseInstance is [Advertise] for any instance, such as one that another process registers.
func AdvertiseInstance(service, id string) LockOption {
	return func(fields map[string]any) { fields[advertiseField] = instanceName{service, id} }
}

// LeaderTag replaces the tag "leader" of [Advertise].
func LeaderTag(tag string) LockOption {
	return func(fields map[string]any) { fields[tagField] = tag }
}

// advertising returns a callback that first tags the instance, if the options name one.
func (c *Client) advertising(
	fields map[string]any, lead func(context.Context, *Lock) error,
) (func(context.Context, *Lock) error, error) {
	instance, isAdvertised := fields[advertiseField].(instanceName)
	tag, hasTag := fields[tagField].(string)
	if !isAdvertised && !hasTag {
		return lead, nil
	}
	if instance.service == "" || instance.id == "" {
		return nil, errors.New("lockservice: give the instance to advertise as a registration, or by its service and id")
	}
	body := map[string]any{}
	if hasTag {
		if tag == "" || cut(tag, longestTag) != tag {
			return nil, fmt.Errorf("lockservice: a tag has 1 to %d characters; this is %q", longestTag, tag)
		}
		body["tag"] = tag
	}
	path := instancePath(instance.service, instance.id) + "/leader"
	return func(ctx context.Context, lock *Lock) error {
		put := Request{Method: "PUT", Path: path, Body: body, Header: http.Header{fenceHeader: {lock.Sequencer}}}
		if _, err := c.Do(ctx, put); err != nil {
			return unadvertised{advisedToUpgrade(err, "advertise a leader")}
		}
		return lead(ctx, lock)
	}, nil
}
