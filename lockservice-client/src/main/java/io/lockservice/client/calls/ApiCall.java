package io.lockservice.client.calls;

import io.lockservice.api.PercentText;
import io.lockservice.api.Stat;
import io.lockservice.client.protocol.NodeJson;
import io.lockservice.client.protocol.Paths;
import io.lockservice.client.transport.Call;
import io.lockservice.client.transport.Response;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A request together with the function that decodes its response. The methods return copies with options that several
 * routes accept. This class is immutable.
 *
 * @param <T> the type of the decoded response
 */
public record ApiCall<T>(ApiRequest operation, Function<Response, T> reader) {

    /** Creates a call whose response is decoded into a record of this type. */
    static <T> ApiCall<T> of(ApiRequest operation, Class<T> type) {
        return new ApiCall<>(operation, response -> Records.read(response.json(), type));
    }

    /** Creates a call whose response has no content. */
    static ApiCall<Void> done(ApiRequest operation) {
        return new ApiCall<>(operation, _ -> null);
    }

    /** Decodes a successful response. */
    public T read(Response response) {
        return reader.apply(response);
    }

    /** Returns a copy whose result is converted by {@code mapper}. */
    public <R> ApiCall<R> map(Function<T, R> mapper) {
        return new ApiCall<>(operation, reader.andThen(mapper));
    }

    /** Returns a copy whose result also contains the original headers and JSON. */
    public ApiCall<Raw<T>> raw() {
        return new ApiCall<>(operation, response -> new Raw<>(read(response), response));
    }

    /** Returns a copy with a modified request, as in {@code with(ApiRequest::onlyOnce)}. */
    public ApiCall<T> with(UnaryOperator<ApiRequest> change) {
        return new ApiCall<>(change.apply(operation), reader);
    }

    /** Lets the replica respond from its local state, even if it has no leader. */
    public ApiCall<T> stale() {
        return operation.path().contains(Call.STALE) ? this : encodedQuery(Call.STALE);
    }

    /** Sets the maximum number of entries in a page. */
    public ApiCall<T> limit(int entries) {
        return query("limit", entries);
    }

    /** Returns the call for the page that follows {@code cursor}. */
    public ApiCall<T> after(String cursor) {
        return query("after", cursor);
    }

    /** Accesses the node through this handle, unless it is null. */
    public ApiCall<T> through(@Nullable String handle) {
        return query("handle", handle);
    }

    /** Requests a response that the session may cache. See {@link Raw#isCacheable}. */
    public ApiCall<T> cached(boolean isWanted) {
        return query("cache", isWanted);
    }

    /** Runs the call in a session for which this client has no {@code Session} object. */
    public ApiCall<T> inSession(String id) {
        return header("Lockservice-Session", id);
    }

    /** Makes the call fail unless {@code sequencer} is valid. A null sequencer has no effect. */
    public ApiCall<T> fencedBy(@Nullable String sequencer) {
        return sequencer == null ? this : with(plain -> plain.fencedBy(sequencer));
    }

    /**
     * Selects the files view, in which a name that was only locked does not exist, and a write creates its parent
     * directories.
     */
    public ApiCall<T> inFilesView() {
        return header("Lockservice-View", "files");
    }

    /** Makes the call fail if the file exists. */
    public ApiCall<T> ifAbsent() {
        return header("If-None-Match", "*");
    }

    /** Makes the call fail unless the file still has this version. */
    public ApiCall<T> ifVersion(long instance, long contentGeneration) {
        return ifMatch(NodeJson.entityTag(instance, contentGeneration));
    }

    /** Makes the call fail unless the file still has the version in {@code stat}. */
    public ApiCall<T> ifVersion(Stat stat) {
        return ifVersion(stat.instance(), stat.contentGeneration());
    }

    /** Makes the call fail unless the file has one of these comma-separated entity tags. */
    public ApiCall<T> ifMatch(String entityTags) {
        return header("If-Match", entityTags);
    }

    /** Adds a reason for the audit log, unless it is empty. */
    public ApiCall<T> because(String reason) {
        return header("Lockservice-Reason", PercentText.encode(reason));
    }

    /** Adds a header, unless {@code value} is empty. */
    ApiCall<T> header(String name, String value) {
        return value.isEmpty() ? this : new ApiCall<>(operation.header(name, value), reader);
    }

    /** Adds a parameter, unless {@code value} is null, empty or false. */
    ApiCall<T> query(String name, @Nullable Object value) {
        if (value == null || value.equals(false) || value.equals("")) {
            return this;
        }
        return encodedQuery(Paths.parameter(name, value.toString()));
    }

    ApiCall<T> encodedQuery(String parameter) {
        return new ApiCall<>(operation.parameter(parameter), reader);
    }
}
