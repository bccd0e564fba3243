// SPDX-License-Identifier: Apache-2.0
package io.trijet.shard.request;

import io.trijet.environment.Connection;
import io.trijet.protocol.Response;
import io.trijet.shard.append.AppendOutcome;
import io.trijet.storage.Log.LogView;
import java.util.List;
import java.util.function.Consumer;

/// One request and its single answer.
///
/// Owned by the shard's lane. `answer` or `abandon` is called once; the answer to a one-way request is
/// dropped.
public final class Exchange {
    private final ArrivedRequest request;
    private final ResponseWriter answers;
    private final Consumer<ArrivedRequest> again;
    private boolean answered;

    /// `again` asks this node the same once more.
    public Exchange(ArrivedRequest request, ResponseWriter answers, Consumer<ArrivedRequest> again) {
        this.request = request;
        this.answers = answers;
        this.again = again;
    }

    /// Sends the answer; what one pass of the lane answers on a connection leaves together.
    public void answer(Response response) {
        markAnswered();
        if (!request.isOneWay()) answers.send(request, response);
    }

    /// Sends an answer whose body is stored bytes, back to back. Takes over the views and closes them when
    /// their bytes have left.
    public void answer(Response response, List<LogView> body) {
        markAnswered();
        if (request.isOneWay()) body.forEach(LogView::close);
        else answers.send(request, response, body);
    }

    /// `remark` is shown to users: say what is wrong and what to do.
    public void refuse(int responseCode, String remark) {
        answer(Response.refuse(responseCode, remark));
    }

    /// The outcome is unknown: closes the connection, so that the client asks elsewhere.
    public void abandon(String why) {
        markAnswered();
        if (!request.isOneWay()) connection().close(why);
    }

    /// Whoever may answer changed meanwhile: the question goes where it would go if it came only now. Only for
    /// those that need no body, and that were not executed or are repeatable.
    public void askAgain() {
        markAnswered();
        again.accept(request.withBody(Response.NO_BODY));
    }

    /// Ends an exchange for which something was stored, which counts also if it is not safe yet: `answer` tells so.
    /// `whenLost` is why nobody knows what became of it.
    public void endStored(AppendOutcome outcome, String whenLost, Runnable answer) {
        switch (outcome) {
            case SAFE, NO_REPLICA, REPLICA_TIMEOUT, FLUSH_TIMEOUT -> answer.run();
            case UNKNOWN -> abandon(whenLost);
        }
    }

    public boolean isAnswered() {
        return answered;
    }

    public Connection connection() {
        return request.connection();
    }

    /// The bytes of its body are valid during the handler's call only.
    public ArrivedRequest request() {
        return request;
    }

    private void markAnswered() {
        assert !answered : "answered twice: " + request.command() + " of " + request.remote();
        answered = true;
    }
}
