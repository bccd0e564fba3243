// SPDX-License-Identifier: Apache-2.0
package io.trijet.tools.wire;

import io.trijet.api.remoting.RemotingClient;
import io.trijet.environment.Address;
import io.trijet.protocol.Fields;
import io.trijet.protocol.RequestCode;
import io.trijet.protocol.ResponseCode;
import io.trijet.protocol.body.Accounts;
import io.trijet.protocol.body.ConsumerConnections;
import io.trijet.protocol.body.MessageModel;
import io.trijet.protocol.json.Json;
import io.trijet.tools.exit.ExitCode;
import io.trijet.tools.exit.Failure;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Reads the accounts (owed and dropped messages) of many consumer groups, over one connection per broker name.
public record AccountAdmin(ClusterAdmin cluster, SortedMap<String, Address> leaders) {
    /// Returns the counts of outstanding and dropped messages, by group and broker name. Omits broadcasting groups,
    /// and groups that the user may not read.
    public Map<String, Map<String, Accounts>> ofGroups(List<String> groups) throws Failure {
        var found = new TreeMap<String, Map<String, Accounts>>();
        for (var group : groups) found.put(group, new TreeMap<>());
        for (var leader : leaders.entrySet()) {
            try (var client =
                    RemotingClient.connect(leader.getValue(), cluster.requests().timeout(), cluster.caller())) {
                addAll(client, leader.getKey(), found);
            } catch (IOException e) {
                throw new Failure(
                        ExitCode.UNREACHABLE,
                        leader.getKey() + " is not responding (" + e.getMessage() + ")",
                        "trijet status shows why");
            }
        }
        return found;
    }

    private static void addAll(RemotingClient client, String broker, Map<String, Map<String, Accounts>> found)
            throws IOException, Failure {
        for (var rest = found.entrySet().iterator(); rest.hasNext(); ) {
            var group = rest.next();
            var fields = Fields.of("consumerGroup", group.getKey(), "bname", broker);
            var accounts = accounts(client, fields);
            if (accounts.isEmpty() || (group.getValue().isEmpty() && broadcasts(client, fields))) rest.remove();
            else group.getValue().put(broker, accounts.get());
        }
    }

    private static Optional<Accounts> accounts(RemotingClient client, Fields fields) throws IOException, Failure {
        var answer = client.call(RequestCode.GET_ACCOUNTS, fields);
        if (answer.code() == ResponseCode.NO_PERMISSION) return Optional.empty();
        if (answer.code() == ResponseCode.REQUEST_CODE_NOT_SUPPORTED)
            throw new Failure(ExitCode.REJECTED, client.address() + " does not keep them", "upgrade that node");
        var body = Requests.checked(client.address(), RequestCode.GET_ACCOUNTS, answer)
                .body();
        return Optional.of(Accounts.fromJson(Json.readResponse(body)));
    }

    private static boolean broadcasts(RemotingClient client, Fields fields) throws IOException, Failure {
        var answer = client.call(RequestCode.GET_CONSUMER_CONNECTION_LIST, fields);
        if (answer.code() == ResponseCode.CONSUMER_NOT_ONLINE) return false;
        var body = Requests.checked(client.address(), RequestCode.GET_CONSUMER_CONNECTION_LIST, answer)
                .body();
        return ConsumerConnections.fromJson(Json.readResponse(body)).model() == MessageModel.BROADCASTING;
    }
}
