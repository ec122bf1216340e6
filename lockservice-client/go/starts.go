package lockservice

import (
	"errors"
	"sync"
	"time"
)

// starts remembers the outage that a registration or a watch has met at its start. Otherwise each registration would
// delay the program by the timeout.
type starts struct {
	cell *cell
	// unanswered has, for each start in the background, when it last got no answer.
	unanswered sync.Map
}

// outlasts says whether a start goes on after this error. If so, call end later.
func (s *starts) outlasts(start any, err error) bool {
	goesOn := s.cell.options.StartInBackground && s.cell.isTemporary(err)
	if goesOn && (errors.Is(err, ErrUnavailable) || errors.Is(err, ErrOutcomeUnknown)) {
		s.unanswered.Store(start, time.Now())
	}
	return goesOn
}

func (s *starts) end(start any) {
	s.unanswered.Delete(start)
}

func (s *starts) isInOutage() (found bool) {
	s.unanswered.Range(func(_, value any) bool {
		at := value.(time.Time)
		found = !s.cell.lastCall.get().After(at) && !s.cell.lastProgress.get().After(at)
		return !found
	})
	return found
}
