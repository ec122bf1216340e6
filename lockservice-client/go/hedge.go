package lockservice

import "time"

// ask makes the next attempt of the call, or says when to look again.
func (k *call) ask() {
	now := since(k.started)
	k.look = k.pace.look(k.look)
	k.due = now + k.look
	if len(k.lastAt) > 0 {
		k.lookFurther()
	}
	for a := range k.open {
		if !k.isKeepAlive && since(a.progress()) < k.pace.moment() {
			return
		}
		if a.lateBy() >= 3*k.pace.moment() {
			k.cell.own.missed(a.replica.address)
		}
	}
	// A burst of calls must not pause while the cell serves some of them.
	isFree := k.failed == nil || !k.failed.metOverload() || k.cell.lastCall.get().After(k.failed.started)
	if a := k.awaited; a != nil {
		if isFree = a.started.Before(a.replica.overtaken.get()); !isFree && k.isOnlyBusy(a) {
			return
		}
	}
	next := k.choose()
	if next == nil || !isFree && !k.pay(now) {
		return
	}
	if k.awaited != nil {
		next.isHedged.Store(true)
	}
	earlier := k.lastAt[next]
	isInDoubt := earlier != nil && k.doubts(earlier)
	if isInDoubt {
		next.replace(earlier, len(k.order), k.pace.spacing())
	}
	a := k.start(next, isInDoubt)
	k.lastAt[next], k.awaited, k.pausedUntil, k.look = a, a, 0, 0
	if k.due = now + a.hold + k.pace.late(); k.isPoll && a.wait > 0 {
		k.due = now + a.hold + k.pace.moment()
	}
}

// lookFurther follows an attempt that has failed or is late, because the replicas may have been replaced.
func (k *call) lookFurther() {
	k.cell.members.checkNew()
	for _, each := range k.cell.members.from(nil) {
		if !hasAddress(k.order, each.address) {
			k.order = append([]*replica{each}, k.order...)
		}
	}
}

// isOnlyBusy says whether the answers to other calls explain why this attempt is late.
func (k *call) isOnlyBusy(a *attempt) bool {
	isBusy := since(a.replica.heard.get()) < longer(k.pace.late(), shorter(a.lateBy(), k.pace.moment()))
	return a.lateBy() < k.pace.late() || isBusy && a.lateBy() < k.pace.overdue()
}

// choose returns every address before it returns one twice, and nil while all have a young attempt.
func (k *call) choose() *replica {
	var unasked, oldest *replica
	for _, each := range k.order {
		switch earlier := k.lastAt[each]; {
		case earlier == nil && each == k.cell.current.Load():
			return each
		case earlier == nil:
			// The few hedges that the budget allows must not all go to the same silent replica.
			if unasked == nil || unasked.isHedged.Load() && !each.isHedged.Load() {
				unasked = each
			}
		case k.mayRepeat(earlier):
			if oldest == nil || earlier.started.Before(k.lastAt[oldest].started) {
				oldest = each
			}
		}
	}
	if unasked != nil {
		return unasked
	}
	return oldest
}

// mayRepeat spares an address that has just failed while others are still being asked.
func (k *call) mayRepeat(earlier *attempt) bool {
	if k.open[earlier] {
		return earlier.lateBy() >= k.pace.again(len(k.order))
	}
	return len(k.open) == 0 || len(k.order) == 1 || since(earlier.started) >= k.pace.moment()
}

// pay takes an attempt from the budget. While that is empty, a random pause is the price.
func (k *call) pay(now time.Duration) bool {
	if k.cell.budget.take(k.isKeepAlive) {
		k.paid++
		return true
	}
	orDefault(&k.pausedUntil, now+shorter(k.pace.pause(), longer(k.pace.late(), k.left()/2)))
	return now >= k.pausedUntil
}

// doubts says whether another connection may do better than that of an earlier attempt. A firewall may have dropped it,
// or the address may lead to several replicas.
func (k *call) doubts(earlier *attempt) bool {
	at := earlier.replica
	if !earlier.isSent.Load() && len(k.order) > 1 && (!k.isKeepAlive || k.cell.members.lists(at)) {
		// The cell is busy. Only a lease is worth a second handshake, and only where that may reach another replica.
		return false
	}
	isInVain := k.open[earlier] || earlier.isTimedOut() || earlier.lacksLeader() && !k.cell.members.lists(at)
	return isInVain && since(at.heard.get()) >= k.pace.again(len(k.order))
}

// overtake marks the replicas that stayed silent while a later attempt got its answer. Leaving them is free.
func (k *call) overtake(winner *attempt) {
	for a := range k.open {
		isSilent := a.replica == winner.replica || a.replica.heard.get().Before(winner.started)
		if isSilent && a.started.Before(winner.started) {
			a.replica.overtaken.stamp()
			k.cell.budget.add(k.paid)
			k.paid = 0
		}
	}
}
