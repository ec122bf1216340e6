package io.lockservice.comparison.etcd;

import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;

/** Receives the results of jetcd's keep-alives for one session. */
final class KeepAlive implements StreamObserver<LeaseKeepAliveResponse> {
    private volatile boolean isLost;

    /** Whether the lease has ended. */
    boolean isLost() {
        return isLost;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        isLost = false;
    }

    @Override
    public void onError(Throwable failure) {
        isLost = true;
    }

    @Override
    public void onCompleted() {
        isLost = true;
    }
}
