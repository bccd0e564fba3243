// SPDX-License-Identifier: Apache-2.0
package io.trijet.broker.request;

import io.trijet.cluster.BrokerMetric;
import io.trijet.cluster.config.Limit;
import io.trijet.environment.Job;
import io.trijet.environment.ReadPriority;
import io.trijet.environment.Tunable;
import io.trijet.protocol.Request;
import io.trijet.shard.ShardContext;
import io.trijet.shard.request.ArrivedRequest;
import io.trijet.shard.request.Exchange;
import io.trijet.shard.request.RequestRoom;
import io.trijet.shard.request.WaitQueue;
import io.trijet.shard.request.WaitingRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Requests that wait, in arrival order, until their shard has a leader or that leader has committed the first record
/// of its term. Owned by the shard's lane.
final class ParkedRequests {
    private static final Tunable POLLS_PER_STEP = new Tunable("ParkedRequests.POLLS_PER_STEP", 100, 1);
    /// The one event that all requests await.
    private static final String LEADER = "leader";

    private record Parked(Exchange exchange, Consumer<ArrivedRequest> whenOver) {}

    private final ShardContext context;
    private final WaitingRoom room;
    private final Consumer<ArrivedRequest> resume;
    private final WaitQueue<String, Parked> requests;
    private final WaitQueue<String, Parked> polls;
    private final Job resumingPolls;
    /// The mark below which polls are due to be resumed.
    private long dueMark;

    ParkedRequests(ShardContext context, WaitingRoom room, RequestRoom capacity, Consumer<ArrivedRequest> resume) {
        this.context = context;
        this.room = room;
        this.resume = resume;
        WaitQueue.Listener<Parked> timeout = parked -> parked.whenOver.accept(parked.exchange.withdraw());
        requests = new WaitQueue<>(context, capacity, timeout);
        polls = new WaitQueue<>(context, capacity, timeout);
        resumingPolls = Job.in(context.lane(), "resuming polls", ReadPriority.CLIENT, this::resumeSomePolls);
    }

    /// Parks a request. If it times out, it is never served: its connection is closed without a response.
    void park(ArrivedRequest request) {
        var wait = request.content() instanceof Request.Send ? Limit.SEND_PARKING : Limit.REQUEST_BUDGET;
        park(request.isPoll() ? polls : requests, request.delayed().own(), wait, ParkedRequests::close);
    }

    /// Parks a request, which is passed to `whenOver` if it times out.
    void park(ArrivedRequest request, Consumer<ArrivedRequest> whenOver) {
        park(requests, request.own(), Limit.REQUEST_BUDGET, whenOver);
    }

    private void park(
            WaitQueue<String, Parked> queue, ArrivedRequest own, Limit wait, Consumer<ArrivedRequest> whenOver) {
        long deadlineNanos = own.arrivedNanos() + context.config().limits().get(wait);
        if (deadlineNanos - context.clock().nanos() <= 0) {
            context.meter().add(BrokerMetric.REQUESTS_PARKED, 1);
            whenOver.accept(own);
            return;
        }
        room.enter(own, exchange -> {
            var rejection = queue.add(LEADER, exchange, deadlineNanos, new Parked(exchange, whenOver));
            var metric = rejection.isEmpty() ? BrokerMetric.REQUESTS_PARKED : BrokerMetric.REQUESTS_NOT_PARKED;
            context.meter().add(metric, 1);
            rejection.ifPresent(why -> exchange.abandon(String.valueOf(why.remark())));
        });
    }

    private static void close(ArrivedRequest request) {
        if (!request.isOneWay()) request.connection().close("no leader was found in time");
    }

    boolean isEmpty() {
        return requests.count() + polls.count() == 0;
    }

    /// Removes all requests: first the polls, then the others.
    List<ArrivedRequest> takeAll() {
        var all = new ArrayList<>(takeAll(polls));
        all.addAll(takeAll(requests));
        return all;
    }

    private static List<ArrivedRequest> takeAll(WaitQueue<String, Parked> queue) {
        return queue.takeAll().stream()
                .map(parked -> parked.exchange.withdraw())
                .toList();
    }

    /// Resumes the requests. Pulls and pops are resumed in batches. All others are resumed at once, so that new sends
    /// cannot overtake parked ones.
    void resumeAll() {
        takeAll(requests).forEach(resume);
        dueMark = polls.mark();
        resumingPolls.run();
    }

    private Job.Next resumeSomePolls() {
        for (int left = context.tuned(POLLS_PER_STEP); left > 0; left--) {
            var next = polls.takeFirst(LEADER, dueMark);
            if (next.isEmpty()) return Job.Next.DONE;
            resume.accept(next.get().exchange.withdraw());
        }
        return Job.Next.MORE;
    }
}
