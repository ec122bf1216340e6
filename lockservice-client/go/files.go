package lockservice

import (
	"context"
	"errors"
	"net/http"
	"strings"
)

const fenceHeader = "Lockservice-Sequencer"

// A File is the content of a file. Pass its Version to [IfVersion] to compare and swap.
type File struct {
	Content []byte
	Version string
}

// A WriteOption is a condition of a write.
type WriteOption func(http.Header)

// IfVersion writes only if the file still has this version.
func IfVersion(version string) WriteOption {
	return func(header http.Header) { header.Set("If-Match", version) }
}

// IfMissing writes only if there is no such file.
func IfMissing() WriteOption {
	return func(header http.Header) { header.Set("If-None-Match", "*") }
}

// FencedBy writes only if the grant with this sequencer is still valid. A write with two different sequencers fails.
func FencedBy(sequencer string) WriteOption {
	return func(header http.Header) { header.Add(fenceHeader, sequencer) }
}

// Repeating retries the write whose [Error] had this Key. If that write was already executed, the call returns its
// result instead of writing again.
func Repeating(key string) WriteOption {
	return func(header http.Header) { header.Set("Idempotency-Key", key) }
}

// Read reads a file, or returns [ErrNotFound].
func (c *Client) Read(ctx context.Context, name string) (*File, error) {
	path, err := pathOf("files", name)
	if err != nil {
		return nil, err
	}
	response, err := c.Do(ctx, Request{Method: "GET", Path: path, Header: filesView()})
	if err != nil {
		return nil, err
	}
	return &File{response.Body, versionIn(response)}, nil
}

// Write writes a file, creating its parent directories. It returns the file's version.
func (c *Client) Write(ctx context.Context, name string, content []byte, options ...WriteOption) (string, error) {
	path, err := pathOf("files", name)
	if err != nil {
		return "", err
	}
	put := Request{Method: "PUT", Path: path + "?parents=true", Body: content, Header: conditions(options)}
	put.Header.Set("Prefer", "return=minimal")
	response, err := c.Do(ctx, put)
	if err != nil {
		return "", err
	}
	return versionIn(response), nil
}

// Delete deletes a file or an empty directory, and reports whether it existed. It does not accept [IfMissing].
func (c *Client) Delete(ctx context.Context, name string, options ...WriteOption) (bool, error) {
	path, err := pathOf("nodes", name)
	if err != nil {
		return false, err
	}
	header := conditions(options)
	if header.Get("If-None-Match") != "" {
		return false, errors.New("lockservice: a deletion cannot have the option IfMissing")
	}
	if _, err = c.Do(ctx, Request{Method: "DELETE", Path: path, Header: header}); errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, advised(err, errNotEmpty, "first delete the files and release the locks below it")
}

// List returns the relative names of a directory's children. A missing directory has none.
func (c *Client) List(ctx context.Context, directory string) ([]string, error) {
	path, err := pathOf("nodes", directory)
	if err != nil {
		return nil, err
	}
	var names []string
	for after := ""; ; {
		page, err := decode[struct {
			Children []struct{ Name string }
			Next     string
		}](c.Do(ctx, Request{Method: "GET", Path: path + "?children=true" + after, Header: filesView()}))
		if errors.Is(err, ErrNotFound) {
			return nil, nil
		} else if err != nil {
			return nil, err
		}
		for _, each := range page.Children {
			names = append(names, each.Name[strings.LastIndex(each.Name, "/")+1:])
		}
		if after = "&after=" + escape(page.Next); page.Next == "" {
			return names, nil
		}
	}
}

// filesView asks for the view in which a name that was only locked is missing.
func filesView() http.Header {
	return http.Header{"Lockservice-View": {"files"}}
}

func conditions(options []WriteOption) http.Header {
	header := filesView()
	for _, option := range options {
		option(header)
	}
	return header
}

// versionIn ignores the mark of a weak tag, which a proxy that may compress adds.
func versionIn(response *Response) string {
	return strings.TrimPrefix(response.Header.Get("ETag"), "W/")
}

// Watch calls changed with the file now and after each change, or with nil while it is missing. It may skip versions.
// It runs until the context is done, the client is closed, the cell rejects the watch, or changed returns an error.
func (c *Client) Watch(ctx context.Context, name string, changed func(*File) error) error {
	if _, err := pathOf("files", name); err != nil {
		return err
	}
	read := func(ctx context.Context, _ *Response) (*File, error) {
		file, err := c.Read(ctx, name)
		if errors.Is(err, ErrNotFound) {
			return nil, nil
		}
		return file, err
	}
	snapshot := func(file *File) any {
		if file == nil {
			return false
		}
		return [2]string{file.Version, string(file.Content)}
	}
	w := &watch[*File]{client: c, path: "/v1/events?name=" + escape(name), read: read, snapshot: snapshot}
	return w.run(ctx, name, changed)
}
