package lockservice

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// No event tells that a file has become unreadable, so the watch loads all files again. A large directory waits longer.
const (
	loadEvery        = time.Minute
	loadBytesASecond = 10_000
)

// WatchDirectory calls changed with all files below a directory by their relative names, now and after each change. It
// may skip changes, and returns under the same conditions as [Client.Watch].
//
// A missing directory has no files. The changes of a transaction appear together. The client keeps all these files in
// memory, so do not modify their contents.
func (c *Client) WatchDirectory(ctx context.Context, name string, changed func(map[string]File) error) error {
	path, err := pathOf("nodes", name)
	if err != nil {
		return err
	}
	d := &directory{client: c, name: name, listPath: path + "?descendants=true&content=true"}
	d.eventsPath = "/v1/events?name=" + escape(name) + "&recursive=true&content=true"
	w := &watch[map[string]File]{client: c, path: d.eventsPath, read: d.read, isLoadDue: d.isLoadDue}
	w.snapshot = func(map[string]File) any { return d.copy() }
	return w.run(ctx, name, changed)
}

// A directory is the copy that a watch keeps. It loads all files once, and then takes their contents from the events.
//
// The pages of a load have different revisions, and an event lacks the content if its file has changed again. So the
// copy is a state of the cell only when it has the events up to the last page, and a content for each file.
type directory struct {
	client                     *Client
	name, listPath, eventsPath string
	// In files, nil stands for a content that a later event brings.
	files map[string]*File
	// The copy has the events up to revision. That is 0 while the directory is missing.
	revision, loadedAt int64
	hasBegun           bool
	lastLoad           time.Time
	loadedBytes        int
}

type stat struct {
	Name, Kind, Owner                   string
	Ephemeral                           bool
	Length, Instance, ContentGeneration int64
}

// isFile is needed because events also show the names that are only locked, and the nodes of semaphores.
func (s *stat) isFile() bool {
	isForLocks := s.Ephemeral && s.Owner == "" && (s.Length == 0 || strings.HasSuffix(s.Name, "/permits"))
	return s.Kind == "file" && !isForLocks
}

// contents are the fields in which an event or an entry of a list may have a content.
type contents struct {
	Content       *string
	ContentBase64 []byte
}

type eventPage struct {
	Revision int64
	Events   []struct {
		Revision   int64
		Type, Name string
		Stat       stat
		contents
	}
}

// read takes a page of events, and returns the files. Only the first page of a watch has no events.
func (d *directory) read(ctx context.Context, response *Response) (map[string]File, error) {
	page, err := decode[eventPage](response, nil)
	if len(page.Events) > 0 && err == nil {
		err = d.apply(ctx, page)
	} else if err == nil {
		err = d.load(ctx)
	}
	for started, rounds := time.Now(), 0; err == nil && (d.revision < d.loadedAt || d.lacksContent()); {
		if since(started) >= d.client.cell.options.Timeout {
			return nil, &Error{
				Code:   ErrUnavailable.Code,
				Detail: d.name + " changes faster than the client can read; watch fewer files",
			}
		}
		var hadEvents bool
		if hadEvents, err = d.catchUp(ctx); !hadEvents {
			rounds++
			sleep(ctx, backoff(rounds))
		}
	}
	if err != nil {
		return nil, err
	}
	d.hasBegun = true
	return d.copy(), nil
}

func (d *directory) isLoadDue() bool {
	return since(d.lastLoad) >= longer(loadEvery, time.Duration(d.loadedBytes/loadBytesASecond)*time.Second)
}

func (d *directory) lacksContent() bool {
	for _, file := range d.files {
		if file == nil {
			return true
		}
	}
	return false
}

func (d *directory) copy() map[string]File {
	files := make(map[string]File, len(d.files))
	for name, file := range d.files {
		files[name] = *file
	}
	return files
}

func (d *directory) get(ctx context.Context, path string) (*Response, error) {
	return d.client.Do(ctx, Request{Method: "GET", Path: path, Header: http.Header{"Accept": {"application/json"}}})
}

func (d *directory) catchUp(ctx context.Context) (hadEvents bool, err error) {
	page, err := decode[eventPage](d.get(ctx, fmt.Sprintf("%s&since=%d", d.eventsPath, d.revision)))
	if errors.Is(err, errCompacted) {
		return false, d.load(ctx)
	}
	if err == nil {
		err = d.apply(ctx, page)
	}
	if err == nil && len(page.Events) == 0 && d.revision >= d.loadedAt && d.lacksContent() {
		// No event brings the content of a file that the client may no longer read.
		err = d.load(ctx)
	}
	return len(page.Events) > 0, err
}

func (d *directory) load(ctx context.Context) error {
	d.files, d.revision = map[string]*File{}, 0
	d.lastLoad, d.loadedBytes = time.Now(), 0
	for after := ""; ; {
		response, err := d.get(ctx, d.listPath+after)
		page, err := decode[struct {
			Stat        stat
			Next        string
			Descendants []struct {
				stat
				contents
				Readable *bool
			}
		}](response, err)
		switch {
		case errors.Is(err, ErrNotFound):
			d.files, d.revision, d.loadedAt = nil, 0, 0
			return nil
		case err != nil:
			return err
		case page.Stat.isFile() && !d.hasBegun:
			return &Error{Code: "not-a-directory", Detail: d.name + " is a file; use Watch for it"}
		}
		d.loadedBytes += len(response.Body)
		d.loadedAt, _ = strconv.ParseInt(response.Header.Get("Lockservice-Revision"), 10, 64)
		orDefault(&d.revision, d.loadedAt)
		for _, each := range page.Descendants {
			if each.Readable == nil || *each.Readable {
				d.put(each.Name, each.stat, each.contents)
			}
		}
		if after = "&after=" + escape(page.Next); page.Next == "" {
			return nil
		}
	}
}

func (d *directory) apply(ctx context.Context, page eventPage) error {
	if d.revision == 0 {
		return d.load(ctx)
	}
	for _, each := range page.Events {
		switch {
		case each.Revision <= d.revision:
		case each.Type == "acl-changed":
			// Only a load shows what that has hidden or revealed.
			return d.load(ctx)
		case each.Type == "node-deleted":
			d.put(each.Name, stat{}, contents{})
		default:
			d.put(each.Name, each.Stat, each.contents)
		}
	}
	if page.Revision > d.revision {
		d.revision = page.Revision
	}
	return nil
}

func (d *directory) put(fullName string, s stat, sent contents) {
	depth := strings.Count(d.name, "/") + 1
	parts := strings.SplitN(fullName, "/", depth+1)
	if len(parts) <= depth {
		return
	}
	name, version := parts[depth], fmt.Sprintf(`"%d.%d"`, s.Instance, s.ContentGeneration)
	switch known := d.files[name]; {
	case !s.isFile():
		delete(d.files, name)
	case sent.Content != nil:
		d.files[name] = &File{[]byte(*sent.Content), version}
	case sent.ContentBase64 != nil:
		d.files[name] = &File{sent.ContentBase64, version}
	case known == nil || known.Version != version:
		d.files[name] = nil
	}
}
