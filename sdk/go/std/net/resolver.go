// The kernel answers for the name server of a node's /etc/resolv.conf, which does not exist. All else
// is left to Go's resolver, including /etc/hosts and other servers.

package net

import (
	"context"
	"errors"
	"internal/runtime/syscall/linux"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/net/dns/dnsmessage"
)

func (r *Resolver) ask(ctx context.Context, server string, question dnsmessage.Question, timeout time.Duration, tcp, ad bool) (parser dnsmessage.Parser, header dnsmessage.Header, err error) {
	const absentServer = "127.0.0.1:53"
	if server != absentServer || r != nil && r.Dial != nil {
		// Only the error shows where a program's own Dial has led.
		parser, header, err = r.exchange(ctx, server, question, timeout, tcp, ad)
		if failed, ok := errors.AsType[*OpError](err); !ok || !errors.Is(err, syscall.ECONNREFUSED) || failed.Addr == nil || failed.Addr.String() != absentServer {
			return
		}
	}
	answered := make(chan dnsmessage.Message, 1)
	go func() { answered <- askKernel(question) }()
	select {
	case <-ctx.Done():
		return parser, header, mapErr(ctx.Err())
	case answer := <-answered:
		packet, _ := answer.Pack() // Start refuses an empty one
		header, err = parser.Start(packet)
		return parser, header, errors.Join(err, parser.SkipAllQuestions())
	}
}

func askKernel(question dnsmessage.Question) (answer dnsmessage.Message) {
	answer.RecursionAvailable = true
	if question.Type != dnsmessage.TypeA && question.Type != dnsmessage.TypeAAAA {
		return answer
	}
	var found [48][16]byte
	count, errno := uintptr(0), syscall.EINTR
	for errno == syscall.EINTR {
		count, _, errno = syscall.Syscall6(linux.ResolveName, uintptr(unsafe.Pointer(&question.Name.Data)),
			uintptr(question.Name.Length-1), uintptr(unsafe.Pointer(&found)), uintptr(len(found)), 0, 0)
	}
	if errno != 0 && errno != syscall.ENOENT && errno != syscall.EINVAL {
		answer.RCode = dnsmessage.RCodeServerFailure
	}
	header := dnsmessage.ResourceHeader{Name: question.Name, Class: question.Class}
	for _, address := range found[:max(int(count), 0)] {
		if ipv4 := IP(address[:]).To4(); ipv4 != nil && question.Type == dnsmessage.TypeA {
			answer.Answers = append(answer.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: [4]byte(ipv4)}})
		} else if ipv4 == nil && question.Type == dnsmessage.TypeAAAA {
			answer.Answers = append(answer.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AAAAResource{AAAA: address}})
		}
	}
	return answer
}
