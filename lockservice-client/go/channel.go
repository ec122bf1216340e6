package lockservice

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
)

// A larger body goes by plain HTTP, so that it holds up no keep-alive on a thin line.
const largestBody = 2 << 10

// A binary chunk begins with 8 bytes for the id, and one that says whether more chunks follow.
const chunkHead = 9

// A line is thin if so many parts of one reply each take this long. Long replies then hold up all other calls.
const slowParts, slowPart = 5, 100 * time.Millisecond

var (
	// errNeedsHTTP says that the request has not run, and that plain HTTP must carry it.
	errNeedsHTTP = errors.New("no channel can carry the request")
	errRetired   = errors.New("the channel takes no more requests")

	keepAlivePath = regexp.MustCompile(`^/v1/sessions/[^/?]+/keepalive$`)
)

func isKeepAlive(request *http.Request) bool {
	return request.Method == "POST" && keepAlivePath.MatchString(request.URL.RequestURI())
}

func suitsChannel(request *http.Request) bool {
	for name, values := range request.Header {
		if len(values) != 1 || !isChannelHeader(name) || !isASCII(values[0], ' ') {
			return false
		}
	}
	return request.ContentLength <= largestBody && request.Method != "HEAD" &&
		strings.HasPrefix(request.URL.Path, "/v1/") && !strings.Contains(request.URL.RawQuery, "push=")
}

// isChannelHeader rejects all headers that may mean something else on a channel.
func isChannelHeader(name string) bool {
	switch name {
	case "If-Match", "If-None-Match", "Idempotency-Key", "Accept", "Content-Type", "Prefer":
		return true
	}
	return strings.HasPrefix(name, "Lockservice-") && strings.IndexFunc(name, isUnusualInName) < 0
}

func isUnusualInName(letter rune) bool {
	return letter != '-' && (letter > unicode.MaxASCII || !unicode.IsLetter(letter) && !unicode.IsDigit(letter))
}

// isASCII reports whether the text is not empty, and has only the characters from lowest to '~'.
func isASCII(text string, lowest byte) bool {
	for i := 0; i < len(text); i++ {
		if text[i] < lowest || text[i] > '~' {
			return false
		}
	}
	return text != ""
}

type channelLimits struct{ WindowBytes, MaxRequests int }

// A message is one from the replica.
type message struct {
	ID      int64
	Status  int
	Headers map[string]string
	// Body is part of the text that was parsed.
	Body   []byte `json:"-"`
	Chunk  []byte `json:"base64"`
	More   bool
	Credit int
	Drain  bool
	Hello  *channelLimits
}

// encode returns the message for a request that suits the channel. All its strings are printable ASCII, for which the
// quoting of Go and of JSON is the same.
func encode(id int64, request *http.Request) []byte {
	text := strconv.AppendInt(append(make([]byte, 0, 512), `{"id":`...), id, 10)
	text = strconv.AppendQuote(append(text, `,"method":`...), request.Method)
	text = strconv.AppendQuote(append(text, `,"path":`...), request.URL.RequestURI())
	text = append(text, `,"headers":{`...)
	for name, values := range request.Header {
		text = append(strconv.AppendQuote(append(strconv.AppendQuote(text, name), ':'), values[0]), ',')
	}
	text = append(bytes.TrimSuffix(text, []byte(",")), '}')
	if request.ContentLength > 0 {
		reader, _ := request.GetBody()
		body, _ := io.ReadAll(reader)
		text = append(append(append(text, `,"base64":"`...), base64.StdEncoding.EncodeToString(body)...), '"')
	}
	return append(text, '}')
}

// parse cuts the body out first, because reading it as JSON would be the client's main cost.
func parse(text []byte) (m message, err error) {
	// A binary chunk begins with its id, whose highest byte is 0. No JSON does.
	if len(text) >= chunkHead && text[0] == 0 {
		m.ID, m.More = int64(binary.BigEndian.Uint64(text)), text[chunkHead-1] == 1
		m.Chunk = append(m.Chunk, text[chunkHead:]...)
		return m, nil
	}
	if head, body, hasBody := bytes.Cut(text, []byte(`,"body":`)); hasBody {
		text, m.Body = append(head, '}'), bytes.TrimSuffix(body, []byte("}"))
	} else if head, rest, hasChunk := bytes.Cut(text, []byte(`,"base64":"`)); hasChunk {
		chunk, tail, _ := bytes.Cut(rest, []byte(`"`))
		m.Chunk = make([]byte, base64.StdEncoding.DecodedLen(len(chunk)))
		length, err := base64.StdEncoding.Decode(m.Chunk, chunk)
		if err != nil {
			return m, err
		}
		text, m.Chunk = append(head, tail...), m.Chunk[:length]
	}
	err = json.Unmarshal(text, &m)
	return m, err
}

// isCounted says whether flow control covers a request and its reply. Keep-alives have the odd ids, so this is known
// also for the reply to a cancelled request.
func isCounted(id int64) bool {
	return id > 0 && id%2 == 0
}

type pendingReply struct {
	Response
	chunks    [][]byte
	done      chan error
	lastPart  time.Time
	slowParts int
}

// A channel carries many requests on one connection. docs/reference/channel.md has the protocol.
type channel struct {
	socket *webSocket
	limits channelLimits
	token  string
	// timeout is how long it may be silent before it counts as dead.
	timeout time.Duration
	heard   instant
	onThin  func()
	close   context.CancelFunc
	// onDrain runs in its own goroutine when the replica asks the client to leave.
	onDrain    func(*channel)
	isDraining atomic.Bool

	mutex   sync.Mutex
	idle    *time.Timer
	lastID  int64
	pending map[int64]*pendingReply
	// requests are the counted ones in flight. The bytes are those for which no credit was returned yet.
	requests, sentBytes, readBytes int
	isRetired                      bool
}

func (c *channel) start() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.pending, c.idle = map[int64]*pendingReply{}, time.AfterFunc(idleTime, c.retire)
	go c.read()
}

// retire closes the channel, if there is one, once its requests have ended.
func (c *channel) retire() {
	if c != nil {
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.isRetired = true
		c.restIfIdle()
	}
}

func (c *channel) takesRequests() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return !c.isRetired
}

func (c *channel) restIfIdle() {
	if len(c.pending) == 0 && c.isRetired {
		c.idle.Stop()
		c.close()
	} else if len(c.pending) == 0 {
		c.idle.Reset(idleTime)
	}
}

func (c *channel) exchange(a *attempt, request *http.Request) (*Response, error) {
	if a.wait == 0 && isKeepAlive(request) && since(c.socket.lastPart.get()) < c.timeout {
		// A keep-alive that is due must not wait behind a long reply on a thin line.
		return nil, errNeedsHTTP
	}
	reply := &pendingReply{Response: Response{Header: http.Header{}}, done: make(chan error, 1)}
	id, err := c.send(request, reply)
	if err != nil {
		return nil, err
	}
	a.isSent.Store(true)
	a.channel.Store(c)
	select {
	case err := <-reply.done:
		if err == nil && reply.Status == http.StatusNotAcceptable {
			// It is a backup or a stream.
			return nil, errNeedsHTTP
		}
		return &reply.Response, err
	case <-request.Context().Done():
		c.mutex.Lock()
		defer c.mutex.Unlock()
		c.isRetired = c.isRetired || a.delay() >= c.timeout && c.heard.get().Before(a.started)
		if c.pending[id] != nil {
			c.socket.send(textFrame, fmt.Appendf(nil, `{"cancel":%d}`, id))
			c.end(id, nil)
		}
		return nil, request.Context().Err()
	}
}

func (c *channel) send(request *http.Request, reply *pendingReply) (id int64, err error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.lastID += 2
	if id = c.lastID; isKeepAlive(request) {
		id++
	}
	text := encode(id, request)
	isFull := c.requests >= c.limits.MaxRequests || c.sentBytes+len(text) > c.limits.WindowBytes
	switch {
	case c.isRetired:
		return 0, errRetired
	case len(text) > largestMessage || isCounted(id) && isFull:
		return 0, errNeedsHTTP
	case isCounted(id):
		c.requests, c.sentBytes = c.requests+1, c.sentBytes+len(text)
	}
	c.idle.Stop()
	c.pending[id] = reply
	c.socket.send(textFrame, text)
	return id, nil
}

func (c *channel) end(id int64, err error) {
	c.pending[id].done <- err
	if delete(c.pending, id); isCounted(id) {
		c.requests--
	}
	c.restIfIdle()
}

func (c *channel) read() {
	text, err := c.socket.read()
	for ; err == nil; text, err = c.socket.read() {
		var m message
		if m, err = parse(text); err != nil {
			break
		}
		if c.take(m, len(text)); m.Drain && !c.isDraining.Swap(true) {
			go c.onDrain(c)
		}
	}
	c.retire()
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for id := range c.pending {
		c.end(id, fmt.Errorf("the channel was closed: %w", err))
	}
}

func (c *channel) take(m message, size int) {
	if c.heard.stamp(); m.More {
		c.socket.lastPart.stamp()
	} else {
		c.socket.lastPart.unset()
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.sentBytes -= m.Credit; isCounted(m.ID) {
		c.readBytes += size
	}
	if c.readBytes >= c.limits.WindowBytes/8 {
		c.socket.send(textFrame, fmt.Appendf(nil, `{"credit":%d}`, c.readBytes))
		c.readBytes = 0
	}
	reply := c.pending[m.ID]
	if reply == nil {
		return
	}
	if reply.Status > 0 && since(reply.lastPart) > slowPart {
		reply.slowParts++
	}
	if reply.lastPart = time.Now(); reply.slowParts == slowParts {
		c.onThin()
	}
	if orDefault(&reply.Status, m.Status); m.Body != nil && m.Status >= 400 {
		reply.Header.Set("Content-Type", "application/problem+json")
	} else if m.Body != nil {
		reply.Header.Set("Content-Type", "application/json")
	}
	for name, value := range m.Headers {
		reply.Header.Set(name, value)
	}
	if reply.chunks = append(reply.chunks, m.Chunk); !m.More {
		reply.Body = bytes.Join(append(reply.chunks, m.Body), nil)
		c.end(m.ID, nil)
	}
}
