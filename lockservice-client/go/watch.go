package lockservice

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"time"
)

// A watch notices a replica that hangs soon after this time.
const poll = 5 * time.Second

// A watch polls the path of events or of a service.
type watch[T any] struct {
	client *Client
	path   string
	// read gets the first page, and each that tells of a change.
	read func(context.Context, *Response) (T, error)
	// snapshot keeps a value for the comparison with the next, because the program may change it. The default is its JSON.
	snapshot func(T) any
	// isLoadDue makes the watch begin again. It may be nil.
	isLoadDue func() bool
	// query continues after the last poll. It is empty if the watch has to begin again.
	query string
	data  string
	value T
}

func (w *watch[T]) run(ctx context.Context, name string, changed func(T) error) error {
	c := w.client
	polling, cancel := either(ctx, c.ctx)
	defer cancel()
	defer c.starts.end(w)
	var seen any
	for failures := 0; ; {
		wasPolling := w.query != ""
		isRead, err := w.next(polling)
		if err == nil && wasPolling {
			failures = 0
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case c.ctx.Err() != nil:
			return ErrClosed
		case isRead:
			if kept := w.keep(); !reflect.DeepEqual(kept, seen) {
				seen = kept
				c.starts.end(w)
				if err := changed(w.value); err != nil {
					return err
				}
			}
			// In a slow cell the next poll takes several changes at once, so that watches do not crowd out keep-alives.
			sleep(polling, shorter(2*c.cell.detector.responseTime(), poll))
		case err != nil && seen == nil:
			if !c.starts.outlasts(w, err) {
				return err
			}
			c.cell.options.Logf("lockservice: the watch of %s has not started yet: %v", name, err)
			failures++
			sleep(polling, backoff(failures))
		case err != nil && !wasPolling && !c.cell.isTemporary(err):
			return err
		case err != nil:
			if !wasPolling || failures > 0 {
				c.cell.options.Logf("lockservice: the watch of %s is restarting: %v", name, err)
			}
			w.query = ""
			if failures++; failures == 1 {
				sleep(polling, upTo(spread))
			} else {
				sleep(polling, backoff(failures))
			}
		}
	}
}

func (w *watch[T]) keep() any {
	if w.snapshot != nil {
		return w.snapshot(w.value)
	}
	text, _ := json.Marshal(w.value)
	return string(text)
}

// next polls once, and reads the value if it may have changed.
func (w *watch[T]) next(ctx context.Context) (isRead bool, err error) {
	r := Request{Method: "GET", Path: w.path + w.query, Header: http.Header{"Accept": {"application/json"}}}
	if w.query != "" {
		r.Wait, r.isPoll = poll, true
	}
	response, err := w.client.Do(ctx, r)
	page, err := decode[struct {
		Events   *[]struct{}
		Revision int64
	}](response, err)
	if err != nil {
		return false, err
	}
	data := response.Header.Get("Lockservice-Data")
	if w.query != "" && data != w.data {
		// The cell may have been created again, with new revisions.
		w.query = ""
		return false, nil
	}
	if isRead = w.query == "" || page.Events == nil || len(*page.Events) > 0; isRead {
		if w.value, err = w.read(ctx, response); err != nil {
			return false, err
		}
	}
	w.query, w.data = fmt.Sprintf("&since=%d", page.Revision), data
	if w.isLoadDue != nil && w.isLoadDue() {
		w.query = ""
	}
	return isRead, nil
}
