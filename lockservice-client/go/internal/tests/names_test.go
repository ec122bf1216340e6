package tests

import (
	"bytes"
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"lockservice.invalid/lockservice"
)

// answerNames gives every name the addresses 127.0.0.2 and 127.0.0.1.
func answerNames(socket net.PacketConn, isSilent *atomic.Bool) {
	const headerBytes, typeA = 12, 1
	for {
		packet := make([]byte, 512)
		_, from, err := socket.ReadFrom(packet)
		if err != nil {
			return
		}
		reply := packet[:headerBytes+bytes.IndexByte(packet[headerBytes:], 0)+5]
		copy(reply[2:], []byte{0x85, 0x80, 0, 1, 0, 0, 0, 0, 0, 0})
		if reply[len(reply)-3] == typeA {
			reply[7] = 2
			for _, last := range []byte{2, 1} {
				reply = append(reply, 0xc0, headerBytes, 0, typeA, 0, 1, 0, 0, 0, 0, 0, 4, 127, 0, 0, last)
			}
		}
		if !isSilent.Load() {
			socket.WriteTo(reply, from)
		}
	}
}

func TestASilentNameServerAndADeadAddressStopNoConnection(t *testing.T) {
	var isSilent atomic.Bool
	nameServer, err := net.ListenPacket("udp", "127.0.0.1:0")
	expect(t, err, nil)
	defer nameServer.Close()
	go answerNames(nameServer, &isSilent)
	usual := net.DefaultResolver
	defer func() { net.DefaultResolver = usual }()
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("udp", nameServer.LocalAddr().String())
	}}
	server := httptest.NewServer(http.HandlerFunc(func(reply http.ResponseWriter, _ *http.Request) {
		isSilent.Store(true)
		reply.Header().Set("Lockservice-Replica", "1")
		reply.Header().Set("Connection", "close")
	}))
	defer server.Close()

	client, _ := connect(t, strings.Replace(server.URL, "127.0.0.1", "cell.invalid", 1))
	ctx, cancel := context.WithTimeout(background, time.Minute)
	defer cancel()
	for i := 0; i < 2; i++ {
		_, err = client.Do(ctx, lockservice.Request{Method: "GET", Path: "/v1/whoami"})
		expect(t, err, nil)
	}
}
