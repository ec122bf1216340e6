package lockservice

import (
	"bufio"
	"crypto/rand"
	"crypto/sha1"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"
)

// These constants are from RFC 6455.
const (
	acceptSuffix  = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
	textFrame     = 1
	closeFrame    = 8
	pingFrame     = 9
	pongFrame     = 10
	finalBit      = 0x80
	maskBit       = 0x80
	longLength    = 126
	normalClosure = 1000
)

const largestMessage = 32 << 10

// A frozen replica reads nothing, so a Close frame gets only this long to be written.
const maxCloseTime = 100 * time.Millisecond

// A webSocket carries the messages of a channel. One goroutine may read, and any may send.
type webSocket struct {
	conn   net.Conn
	reader *bufio.Reader
	// message is the buffer that each read reuses.
	message []byte
	// lastPart is when a part of a long reply has come. It is unset between two replies.
	lastPart instant

	mutex     sync.Mutex
	unsent    []byte
	isWriting bool
	// closed is set when the Close frame is queued, and closed when that frame is written.
	closed chan struct{}
}

// upgrade returns only the status if the other side does not agree, and 0 if it sends none.
func upgrade(conn net.Conn, at url.URL, token string) (_ *webSocket, status int) {
	key := base64.StdEncoding.EncodeToString(randomBytes(16))
	at.Path = "/v1/channel"
	request := &http.Request{URL: &at, Header: http.Header{
		"Connection": {"Upgrade"}, "Upgrade": {"websocket"}, "Sec-WebSocket-Version": {"13"},
		"Sec-WebSocket-Protocol": {"lockservice.v1"}, "Sec-WebSocket-Key": {key}, "Lockservice-Notices": {"drain"},
		"Lockservice-Chunks": {"binary"},
	}}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if request.Write(conn) != nil {
		return nil, 0
	}
	reader := bufio.NewReader(conn)
	reply, err := http.ReadResponse(reader, request)
	if err != nil {
		return nil, 0
	}
	proof := sha1.Sum([]byte(key + acceptSuffix))
	if reply.StatusCode != http.StatusSwitchingProtocols ||
		reply.Header.Get("Sec-WebSocket-Accept") != base64.StdEncoding.EncodeToString(proof[:]) {
		return nil, reply.StatusCode
	}
	return &webSocket{conn: conn, reader: reader}, reply.StatusCode
}

// randomBytes is for values that protect no secret, so it ignores a failure.
func randomBytes(count int) []byte {
	bytes := make([]byte, count)
	rand.Read(bytes)
	return bytes
}

// send never waits, because a frozen replica reads nothing.
func (w *webSocket) send(kind byte, payload []byte) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.closed == nil {
		w.queue(kind, payload)
	}
}

// sendClose writes the Close frame once. That frame also answers a Close frame from the other side.
func (w *webSocket) sendClose() {
	w.mutex.Lock()
	if w.closed == nil {
		w.closed = make(chan struct{})
		w.conn.SetWriteDeadline(time.Now().Add(maxCloseTime))
		w.queue(closeFrame, binary.BigEndian.AppendUint16(nil, normalClosure))
	}
	w.mutex.Unlock()
	<-w.closed
}

func (w *webSocket) queue(kind byte, payload []byte) {
	mask := randomBytes(4)
	if len(payload) < longLength {
		w.unsent = append(w.unsent, finalBit|kind, maskBit|byte(len(payload)))
	} else {
		w.unsent = binary.BigEndian.AppendUint16(append(w.unsent, finalBit|kind, maskBit|longLength), uint16(len(payload)))
	}
	w.unsent = append(w.unsent, mask...)
	start := len(w.unsent)
	w.unsent = append(w.unsent, payload...)
	for i := range payload {
		w.unsent[start+i] ^= mask[i%4]
	}
	if !w.isWriting {
		w.isWriting = true
		go w.write()
	}
}

// write leaves a failure to the reader, which first takes the replies that have come.
func (w *webSocket) write() {
	for {
		w.mutex.Lock()
		bytes, closed := w.unsent, w.closed
		w.unsent, w.isWriting = nil, len(bytes) > 0
		w.mutex.Unlock()
		if len(bytes) == 0 {
			if closed != nil {
				close(closed)
			}
			return
		}
		w.conn.Write(bytes)
	}
}

// read returns the next message, and answers pings meanwhile. The message is valid only until the next read.
func (w *webSocket) read() ([]byte, error) {
	for length := 0; ; {
		first, err := w.readFrame(length)
		if err != nil {
			return nil, err
		}
		payload := w.message[length:]
		switch first &^ finalBit {
		case pingFrame:
			w.send(pongFrame, payload)
		case pongFrame:
		case closeFrame:
			if len(payload) <= 2 {
				return nil, io.EOF
			}
			return nil, fmt.Errorf("%q", payload[2:])
		default:
			if length = len(w.message); length > largestMessage {
				return nil, errNoChannel
			} else if first&finalBit != 0 {
				return w.message, nil
			}
		}
	}
}

var errNoChannel = errors.New("the peer violated the protocol; check the proxy, or set NoChannel")

// readFrame puts the payload into the message buffer, at start.
func (w *webSocket) readFrame(start int) (first byte, err error) {
	var head [4]byte
	_, err = io.ReadFull(w.reader, head[:2])
	length := int(head[1])
	if length > longLength {
		return 0, errNoChannel
	} else if length == longLength {
		_, err = io.ReadFull(w.reader, head[2:])
		length = int(binary.BigEndian.Uint16(head[2:]))
	}
	w.message = append(w.message[:start], make([]byte, length)...)
	for rest := w.message[start:]; err == nil && len(rest) > 0; {
		var count int
		count, err = w.reader.Read(rest)
		if rest = rest[count:]; len(rest) > 0 {
			w.lastPart.stamp()
		}
	}
	return head[0], err
}
