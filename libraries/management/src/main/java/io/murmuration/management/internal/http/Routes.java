package io.murmuration.management.internal.http;

import static io.murmuration.management.internal.http.Rights.ACTIVE_DOCUMENT;
import static io.murmuration.management.internal.http.Rights.BY_HANDLER;
import static io.murmuration.management.internal.http.Rights.BY_STORE;
import static io.murmuration.management.internal.http.Rights.DOCUMENT;
import static io.murmuration.management.internal.http.Rights.ELECTION;
import static io.murmuration.management.internal.http.Rights.EVENT;
import static io.murmuration.management.internal.http.Rights.EVERYBODY;
import static io.murmuration.management.internal.http.Rights.MEMBERS;
import static io.murmuration.management.internal.http.Rights.ROLLOUTS;
import static io.murmuration.management.internal.http.Rights.ROLLOUTS_AND_DOCUMENTS;
import static io.murmuration.management.internal.http.Rights.SERVICE;
import static io.murmuration.management.internal.http.Rights.USER;
import static io.murmuration.management.internal.http.Rights.WORKER;
import static io.murmuration.management.internal.http.Route.Kind.ENTRIES;
import static io.murmuration.management.internal.http.Route.Kind.LARGE;
import static io.murmuration.management.internal.http.Route.Kind.LEAVE;
import static io.murmuration.management.internal.http.Route.Kind.MEMBER;
import static io.murmuration.management.internal.http.Route.Kind.NODE;
import static io.murmuration.management.internal.http.Route.Kind.SMALL;

import io.murmuration.management.internal.http.Route.Kind;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The routes of the endpoint. HEAD uses the route of GET.
 *
 * <p>{@code ReferenceTest} makes {@code docs/reference/http.md} of the comments here. That of a
 * method {@code of...} begins with the heading of its section. That of a route begins with its
 * parameters, if it has any: {@code required, [optional], [repeated...]: Does this.}
 */
final class Routes {

    private final Map<String, Map<String, Route>> byPath = new TreeMap<>();

    Routes(ManagedNode node, NodeRoutes own, ConsoleFeed console, Logins logins, StoreRequests store) {
        WatchRoutes watches = new WatchRoutes(store);
        ofNode(node, own, new BackupRoute(node, store.threads()));
        ofTopics(new TopicRoutes(node), new AnswerRoutes(node));
        ofConsole(console, new ConsolePages());
        ofKeys();
        ofLocks();
        ofEntities(new EntityRoutes(node));
        ofQueues(new QueueRoutes());
        ofBarriersAndJobs(new BarrierRoutes());
        ofDocuments(watches);
        ofServices(watches);
        ofNumbers();
        ofLocalState(new LocalStateRoutes(node));
        ofDurableTopics(new DurableTopicRoutes(console.stalls()));
        ofUsers(new UserRoutes(logins));
        ofGroup(new RaftRoutes(node));
    }

    /** The node. */
    private void ofNode(ManagedNode node, NodeRoutes own, BackupRoute backup) {
        // Answers 200 as long as the process answers at all.
        answer("GET", "/health/live", NODE, EVERYBODY, own::live);
        // [agreement]: Answers 200 if the node is ready, and otherwise 503 with a `reason`.
        answer("GET", "/health/ready", NODE, EVERYBODY, own::ready);
        // Returns the metrics in the text format of Prometheus (0.0.4).
        answer("GET", "/metrics", NODE, USER, own::metrics);
        // Returns the metrics as JSON, in `figures`. Labels follow the name, as in
        // `murmuration_members.alive`.
        answer("GET", "/stats", NODE, USER, own::stats);
        // name: Removes a dead member. The status is 409 if the member is not dead. The answer has
        // a `warning` if the store has not recorded the removal yet.
        answer("DELETE", "/members", NODE, MEMBERS, own::remove);
        // Lists the members as this node sees them.
        answer("GET", "/members", NODE, USER, own::members);
        // Sends the members as the event `snapshot`, and then one event for each change.
        events("/members/events", USER, node::listen);
        // [to], [from]: Lists the `members` that answer, nearest first, with `name`, round trip
        // (`rtt_ms`) and clock skew (`skew_ms`). With `to`, it measures `rtt_ms` between two
        // members, by default from this node. The status is then 400 if one is no live member, and
        // 503 if one does not answer.
        answer("GET", "/rtt", MEMBER, USER, new RttRoute(node)::measure);
        // Makes this node leave the cluster. `murmuration node` then exits. A service goes on
        // without its workers, locks and replicas, and needs a new actor system to join again.
        answer("POST", "/leave", LEAVE, MEMBERS, own::leave);
        // Replaces all tags of this node with the body, such as `{"role":"billing"}`. Encoded tags
        // have up to 512 bytes.
        answer("PUT", "/tags", MEMBER, MEMBERS, own::tags);
        // Returns a binary backup. Only clients on the node's machine may ask.
        answer("GET", "/backup", MEMBER, BY_STORE, backup::send);
    }

    /**
     * Events and queries. These need no store. {@code name} names a topic, and the body is the
     * payload, of up to 1,024 bytes. {@code tag=role=web} sends only to members with that tag.
     */
    private void ofTopics(TopicRoutes topics, AnswerRoutes answers) {
        // name: Sends `following`, then each `event` with `sender`, `lamport_time` and `payload`.
        // `gap` means that events of a `sender` may have been lost.
        follow("GET", "/events", EVENT, topics::follow);
        // name, [tag...]: Sends an event, and counts the `members` that it goes to. The status is
        // 503 if the node's send queue is full.
        answer("POST", "/events", MEMBER, EVENT, topics::publish);
        // name, [tag...], [timeout_ms]: Sends a query, and waits 5 s by default, 1 h at most. The
        // only event, `answers`, lists the `answers` (`member`, `payload`), the `errors` (`member`,
        // `error`) and the `silent` members.
        follow("POST", "/queries", EVENT, topics::query);
        // name, id, [failed]: Answers a query with the body, which with `failed` is an error
        // message. The status is 404 if the query is not waiting.
        answer("POST", "/queries/answer", MEMBER, EVENT, answers::answer);
        // name: Handles this node's queries while the stream is open. It sends `serving`, then each
        // `query` with `sender`, `payload` and `id`. The next query comes after your answer.
        follow("POST", "/queries/serve", EVENT, answers::serve);
    }

    /**
     * Topics, caches and shared state. These describe the node that answers, which {@code self}
     * names. Each lists up to 10,000 names. For topics and shared state, {@code more} says whether
     * the list was cut.
     */
    private void ofLocalState(LocalStateRoutes local) {
        // Lists the `caches`, each with its `name`, the loaded values that were `kept` or
        // `discarded` as possibly stale, the `invalidations` from other nodes, and the `clears`.
        answer("GET", "/caches", NODE, USER, local::caches);
        // Counts the messages `sent`, `refused`, `received` and `dropped`, and the `gaps`. `topics`
        // lists each topic's `name`, `listeners`, and the messages `waiting` for them.
        answer("GET", "/events/topics", NODE, USER, local::topics);
        // Says whether the node `takes_part` in shared state, and still `awaits_copy`. The size is
        // in `entries`, `bytes` and `limit_bytes`. `names` lists each `type`, `name` and `number`:
        // a counter's value, or another type's size.
        answer("GET", "/shared", NODE, USER, local::shared);
    }

    /** The console. The web console is at {@code /console}, and its pages use these requests. */
    private void ofConsole(ConsoleFeed console, ConsolePages pages) {
        // Redirects to the console.
        answer("GET", "/", NODE, EVERYBODY, ConsolePages::redirect);
        for (String path : ConsolePages.PATHS) {
            answer("GET", path, NODE, EVERYBODY, pages::send);
        }
        // Tells of each change of the members, and that the store has changed.
        events("/console/events", USER, console::tell);
        // Lists the recent changes of members, leaders, workers and sessions.
        answer("GET", "/console/history", NODE, USER, request -> Answer.json(200, console.history()));
        // Returns the figures of the charts, for the last 15 minutes.
        answer("GET", "/console/trends", NODE, USER, request -> Answer.json(200, console.trends()));
        // Says how the cluster is: its `state` is `ok`, `warn` or `bad`, with `text` and `advice`.
        answer("GET", "/status", NODE, USER, request -> Answer.json(200, console.headline()));
        // Returns the same as `/status`.
        answer("GET", "/console/now", NODE, USER, request -> Answer.json(200, console.headline()));
    }

    /**
     * The store. The requests from here on need a node that takes part in consensus. Where a
     * request takes {@code prefix}, {@code range_end} or {@code all}, it covers the keys that start
     * with {@code key}, those from {@code key} to just before {@code range_end}, or all keys.
     */
    private void ofKeys() {
        // key, [prefix], [range_end], [all], [revision], [limit], [after], [keys_only],
        // [count_only], [descending], [mode], [max_age_ms], [at_least]: Returns the `entries` as of
        // one `revision`. If there are `more`, give the last key as `after`. `mode` is
        // `linearizable` (the default), `lease`, `stale` with `max_age_ms` (5,000 by default), or
        // `at_least` with a revision in `at_least`. `age_ms` says how old the data may be, unless
        // the replica has heard no leader since its start.
        store("GET", "/kv", ENTRIES, BY_STORE, StoreRoutes::get);
        // key, [lease], [sequential], [prev], [if_revision]: Sets a key to the body. `prev` returns
        // the previous entry. `if_revision` is the revision of the key's last change, or 0 for an
        // absent key. If it does not match, `succeeded` is false, and `current` has the key's
        // entry.
        store("PUT", "/kv", ENTRIES, BY_STORE, StoreRoutes::put);
        // key, [prefix], [range_end], [all], [prev]: Deletes keys, and counts them in `deleted`.
        // `prev` returns their entries.
        store("DELETE", "/kv", ENTRIES, BY_STORE, StoreRoutes::delete);
        // path: Lists the direct children of a path, with keys read as paths.
        store("GET", "/kv/children", LARGE, BY_STORE, StoreRoutes::children);
        // revision: Discards the history before a revision, and returns the newest one.
        store("POST", "/kv/compact", SMALL, BY_STORE, StoreRoutes::compact);
        // prefix: Deletes the counters of sequential keys whose prefix starts with `prefix`, and
        // counts them in `deleted`. New keys can then get the names of deleted ones.
        store("DELETE", "/kv/counters", SMALL, BY_STORE, StoreRoutes::deleteCounters);
        // Shows how full the store is.
        store("GET", "/kv/status", SMALL, BY_STORE, StoreRoutes::status);
        // Runs the transaction in the body. `succeeded` is true if `then` ran, and `results` has
        // each operation's result.
        store("POST", "/kv/txn", SMALL, BY_STORE, StoreRoutes::commit);
        // key, [prefix], [range_end], [all], [glob], [revision], [prev], [once], [no_puts],
        // [no_deletes]: Sends `changed` for each revision with changes, with that revision as its
        // `id`. `progress` says up to which revision all changes have been sent. To resume after
        // `ended` or a lost connection, give the last `id` plus one as `revision`. After
        // `compacted`, changes are lost, so read the keys again.
        watch("GET", "/kv/watch", BY_STORE, WatchRoutes::keys);
        // Takes one step of `zookeeper import`. The binary body is for that command only.
        store("POST", "/zookeeper/import", SMALL, BY_STORE, StoreRoutes::importZnodes);
    }

    /**
     * Leases, locks and elections. To hold a lock or to lead an election, first grant a lease, and
     * keep renewing it. {@code owner} is a text of your choice that tells requests under one lease
     * apart, and {@code holder} is a name that lists show to people.
     */
    private void ofLocks() {
        // [id]: Lists leases with their times to live.
        store("GET", "/leases", LARGE, BY_STORE, StoreRoutes::leases);
        // ttl_ms, [id]: Grants a lease, and returns its `id`, which is random by default.
        store("POST", "/leases", SMALL, BY_STORE, StoreRoutes::grant);
        // id: Revokes a lease, and deletes its keys.
        store("DELETE", "/leases", SMALL, BY_STORE, StoreRoutes::revoke);
        // id: Renews a lease.
        store("POST", "/leases/keep-alive", SMALL, BY_STORE, StoreRoutes::keepAlive);
        // [name]: Lists the holders and waiters of locks. A lock on a tree has the `mode`
        // `tree-shared` or `tree-exclusive`.
        store("GET", "/locks", LARGE, BY_STORE, LockRoutes::list);
        // name..., lease, owner, [holder], [wait], [mode], [permits], [limit], [hold_ms],
        // [delay_ms]: Requests one lock, or several at once. A `token` above 0 means that you hold
        // it. With `wait`, the request queues for a taken lock and gets a `ticket`. `mode` is
        // `exclusive`, `shared`, or `permits` for so many `permits` of `limit`. The lock is taken
        // back after `hold_ms`, and stays blocked for `delay_ms` after its lease has expired. The
        // hold counts from `since_log_time_ms` in the list, by the clock of `log_time_ms` here.
        store("POST", "/locks", SMALL, BY_STORE, LockRoutes::acquire);
        // name, lease, owner, [token]: Undoes one acquisition of a lock. The lease stays.
        store("DELETE", "/locks", SMALL, BY_STORE, LockRoutes::release);
        // Lists up to 10,000 pairs of waiter and blocker, and up to 20 `deadlocks` with `text`,
        // `length` and `steps`. `more` marks an incomplete list, and `more_deadlocks` an incomplete
        // search.
        store("GET", "/locks/waits", LARGE, BY_STORE, LockRoutes::waits);
        // [name], [without_slots]: Lists leaders and participants. The elections of workers have
        // names that start with `_`. `outlived` is true if the place is kept for an actor that
        // outlived its node, and `session` is then the lease that frees it.
        store("GET", "/elections", LARGE, BY_STORE, ElectionRoutes::list);
        // name, lease, owner, [holder], [priority], [value]: Takes part in an election, with a
        // `value` that observers see, and returns a `ticket`. An `epoch` above 0 means that you
        // lead.
        store("POST", "/elections", SMALL, BY_STORE, ElectionRoutes::campaign);
        // name, lease, owner, [value], [epoch]: Changes the value of a participant.
        store("PUT", "/elections", SMALL, BY_STORE, ElectionRoutes::proclaim);
        // name: Makes the leader resign, if it runs on this node.
        store("POST", "/elections/resign", SMALL, ELECTION, ElectionRoutes::resign);
        // name: Moves a worker from this node to the next.
        store("POST", "/singletons/hand-over", SMALL, WORKER, ElectionRoutes::handOver);
    }

    /**
     * Entities and slots. {@code name} is a type of entities. The requests below {@code /entities}
     * concern what durable entities have stored, and need the right {@code entity} to the type.
     */
    private void ofEntities(EntityRoutes entities) {
        // [name], [id]: Lists the `types` of entities and the sharded workers, each with its
        // `kind`, its `slots`, how many are `unplaced`, and the `nodes` that run them. `in_use` is
        // false if no running node has described the type. `outlived` lists the slots that are kept
        // for actors that outlived their `node`, and the `lease` whose end frees them. With `id`,
        // `place` has its `slot` and `node`. `here` and `workers` have the figures of this node,
        // and in `refusal` why a type is refused here. A user needs the right to read the elections
        // `_slot/`, or `_slot/NAME/`.
        store("GET", "/entities", LARGE, BY_STORE, entities::list);
        // name, [prefix], [limit]: Lists `entities` with `id` and `revision`, 100 by default.
        // `states`, `pending`, `dead` and `bytes` count what the type has stored.
        store("GET", "/entities/states", LARGE, BY_STORE, StoredEntityRoutes::states);
        // name, id: Returns the `state` of an entity as text, or null.
        store("GET", "/entities/state", LARGE, BY_STORE, StoredEntityRoutes::state);
        // name, id: Deletes the state and the reminders of an entity.
        store("DELETE", "/entities/state", SMALL, BY_STORE, StoredEntityRoutes::delete);
        // name, id: Sets the first message aside that waits for an entity.
        store("POST", "/entities/skip", SMALL, BY_STORE, StoredEntityRoutes::skip);
        // name, [limit]: Lists the oldest `messages` that were set aside, 100 by default.
        store("GET", "/entities/dead", LARGE, BY_STORE, StoredEntityRoutes::dead);
        // name, [number]: Stores one of these messages again, or the oldest hundred.
        store("POST", "/entities/dead", SMALL, BY_STORE, StoredEntityRoutes::retryDead);
        // name, [number]: Deletes one of these messages, or the oldest hundred.
        store("DELETE", "/entities/dead", SMALL, BY_STORE, StoredEntityRoutes::deleteDead);
    }

    /**
     * Queues. Acknowledge, retry or extend an item at the node at which you took it, with its
     * {@code id}. If the claim runs out or the node stops, the item goes to another consumer, and
     * the {@code id} is refused with {@code not_holder}.
     */
    private void ofQueues(QueueRoutes queues) {
        // [name]: Counts the consumers, and the ready, delayed, claimed and dead items.
        store("GET", "/queues", LARGE, BY_STORE, QueueRoutes::list);
        // Puts the items of the body into a queue:
        // `{"name":"mail","items":[{"content":"hello","priority":5,"delay_ms":0}]}`. `number` is
        // that of the first item, and the others follow it.
        store("POST", "/queues", SMALL, BY_STORE, QueueRoutes::put);
        // name, [claim_ms], [wait_ms]: Claims an `item` for 5 minutes by default, a day at most. It
        // has `id`, `number`, `priority`, `deliveries`, `token` and `content`, or is null if none
        // was ready in time. `wait_ms` is 0 by default, and up to 10,000.
        store("POST", "/queues/take", SMALL, BY_STORE, queues::take);
        // id: Deletes an item that you have processed.
        store("POST", "/queues/acknowledge", SMALL, BY_STORE, queues::acknowledge);
        // id, [delay_ms]: Gives an item back, to be delivered again after the delay.
        store("POST", "/queues/retry", SMALL, BY_STORE, queues::retry);
        // id, [claim_ms]: Keeps an item for `claim_ms` from this moment.
        store("POST", "/queues/extend", SMALL, BY_STORE, queues::extend);
        // name, [limit]: Lists the oldest dead items, 100 by default.
        store("GET", "/queues/dead", LARGE, BY_STORE, QueueRoutes::dead);
        // name, [number]: Retries one dead item, or up to 1,000. Repeat the request until `retried`
        // is 0.
        store("POST", "/queues/dead", SMALL, BY_STORE, QueueRoutes::retryDead);
        // name, [number]: Deletes one dead item, or up to 1,000. Repeat the request until `deleted`
        // is 0.
        store("DELETE", "/queues/dead", SMALL, BY_STORE, QueueRoutes::deleteDead);
    }

    /**
     * Barriers, latches and jobs. A wait can also end with the event {@code failed}, which has the
     * fields of an error. Without {@code timeout_ms}, it has no limit. If you close the connection,
     * your party gives up within seconds.
     */
    private void ofBarriersAndJobs(BarrierRoutes barriers) {
        // name, parties, [timeout_ms]: Waits for the other parties, and sends `complete`.
        watch("POST", "/barriers/wait", BY_STORE, BarrierRoutes::arrive);
        // name, parties, [timeout_ms]: Enters a double barrier. It sends `inside` with an `id` when
        // all parties have entered, and `complete` when all have left. If the stream closes before
        // you have left, the barrier is broken.
        watch("POST", "/barriers/enter", BY_STORE, barriers::enter);
        // id, [timeout_ms]: Leaves a double barrier, at the node where you entered it.
        store("POST", "/barriers/leave", SMALL, BY_STORE, barriers::leave);
        // name, count: Returns how much of the latch's initial `count` is `left`.
        store("GET", "/latches", SMALL, BY_STORE, BarrierRoutes::left);
        // name, count, [by]: Counts a latch down, by 1 by default, and returns how much is `left`.
        store("POST", "/latches", SMALL, BY_STORE, BarrierRoutes::countDown);
        // name: Resets a latch, which closes it.
        store("DELETE", "/latches", SMALL, BY_STORE, BarrierRoutes::reset);
        // name, [timeout_ms]: Waits until a latch opens, and sends `open`.
        watch("GET", "/latches/wait", BY_STORE, BarrierRoutes::opened);
        // Lists the jobs, each with its `node` and its `finished`, `running` and `next` tick.
        // `cut_off` marks a running tick that was broken off. `succeeded` is the time of the last
        // success, `failures` counts the failures since, and `error` is the last one.
        store("GET", "/jobs", LARGE, BY_STORE, JobRoutes::list);
        // name: Forgets which ticks of a job have run. `reset` is false if none had run.
        store("DELETE", "/jobs", SMALL, BY_STORE, JobRoutes::reset);
    }

    /** Durable topics. */
    private void ofDurableTopics(DurableTopicRoutes topics) {
        // [name], [after]: Lists up to 200 `topics`. If there are `more`, give the last name as
        // `after`. A topic has the positions `first` and `last`, the number of `messages`, and up
        // to 1,000 `subscribers` with `position`, `lag`, `failures`, and in `stuck` the reason if
        // one is stuck.
        store("GET", "/topics", LARGE, BY_STORE, topics::list);
        // name, subscriber: Skips the message on which a subscriber fails. It returns whether one
        // was `skipped`, and its `position`.
        store("POST", "/topics/skip", SMALL, BY_STORE, DurableTopicRoutes::skip);
    }

    /** Configuration. */
    private void ofDocuments(WatchRoutes watches) {
        // [name], [version], [prefix], [no_content], [limit], [after]: Returns the document `name`,
        // or lists those with a `prefix`, which alone means all. With `limit`, the list has their
        // `count`, and says whether there are `more` after its last name.
        store("GET", "/config", ENTRIES, BY_STORE, ConfigRoutes::get);
        // Publishes the documents in the body, and returns the revision and the new versions.
        store("POST", "/config", SMALL, BY_HANDLER, ConfigRoutes::publish);
        // name, [from], [to]: Compares two versions, by default the last two. It returns the
        // changed JSON paths, and lines for people to read.
        store("GET", "/config/diff", LARGE, DOCUMENT, ConfigRoutes::diff);
        // name: Lists the kept versions of a document, without their contents.
        store("GET", "/config/history", SMALL, BY_STORE, ConfigRoutes::history);
        // [name], [prefix], [active]: Sends `current`, then `changed`, for the document `name` or
        // those with a `prefix`. With `name` and `active`, it has the content that this node uses,
        // which may come from a rollout.
        watch("GET", "/config/watch", ACTIVE_DOCUMENT, watches::documents);
        // Lists the running rollouts, and the nodes that they reach.
        store("GET", "/config/rollouts", LARGE, ROLLOUTS, RolloutRoutes::list);
        // Starts the rollout in the body.
        store("POST", "/config/rollouts", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::start);
        // Changes which nodes a rollout reaches. The body has `name` and `target`.
        store("PUT", "/config/rollouts", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::retarget);
        // name: Aborts a rollout.
        store("DELETE", "/config/rollouts", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::abort);
        // name, [who]: Publishes the contents of a rollout for all nodes. `who` names the
        // publisher.
        store("POST", "/config/rollouts/promote", SMALL, ROLLOUTS_AND_DOCUMENTS, RolloutRoutes::promote);
    }

    /**
     * Services. {@code name} is the name of a service, and {@code id} is the id of one of its
     * instances. An instance is in rotation while clients use it.
     */
    private void ofServices(WatchRoutes watches) {
        // [name], [health]: Lists the instances of one service, or counts those of each service.
        // `health` adds how many are `in_rotation`, and how many of these are `passing`.
        store("GET", "/services", LARGE, SERVICE, ServiceRoutes::list);
        // name, port, [id], [address], [health], [lease], [meta...], [tag...], [if_absent],
        // [instance]: Registers or replaces an instance, by default at the node's address. Port 0
        // means that it has none, and `meta` is `KEY=VALUE`. With `if_absent`, an existing instance
        // stays: the response has it and its `lease`, and `succeeded` is false. A program that
        // registers again through another node of its machine keeps its id by giving it as
        // `instance`.
        store("POST", "/services", SMALL, SERVICE, ServiceRoutes::register);
        // name, id, health, [reason]: Reports an instance as `passing`, `warning` or `critical`.
        store("PUT", "/services", SMALL, SERVICE, ServiceRoutes::report);
        // name, id: Removes an instance.
        store("DELETE", "/services", SMALL, SERVICE, ServiceRoutes::deregister);
        // name, id, [reason]: Takes an instance out of rotation for maintenance.
        store("PUT", "/services/maintenance", SMALL, SERVICE, ServiceRoutes::beginMaintenance);
        // name, id: Ends the maintenance of an instance.
        store("DELETE", "/services/maintenance", SMALL, SERVICE, ServiceRoutes::endMaintenance);
        // [name...], [tag...]: Lists targets for Prometheus: the instances of up to 100 named
        // services, or of all, that have all the tags.
        store("GET", "/services/prometheus", LARGE, Rights.SERVICES, PrometheusRoute::targets);
        // name: Sends the instances in rotation as the event `instances`, and again after each
        // change.
        watch("GET", "/services/watch", SERVICE, watches::services);
        // Lists the linked sites. Each has its `name`, the `state` `fresh`, `too old` or `not
        // copied`, `age_ms`, `max_age_ms`, the `node` that copies it, the `cluster` id and
        // `revision` of the site, the numbers of `keys` and of keys `left_out`, and a `problem`.
        store("GET", "/sites", SMALL, BY_STORE, SiteRoutes::list);
    }

    /**
     * Numbers and rate limits. Numbers have 64 bits, but JavaScript reads them exactly only up to
     * 2^53. With the condition {@code expected} or {@code if_absent}, {@code succeeded} says
     * whether the current value matched. Without one, the response has the {@code previous} value.
     * A failed condition and a refused permit also have status 200.
     */
    private void ofNumbers() {
        // name: Returns a counter's `value`.
        store("GET", "/counters", SMALL, BY_STORE, NumberRoutes::getCounter);
        // name, [add]: Adds to a counter, 1 by default, and returns the new `value`.
        store("POST", "/counters", SMALL, BY_STORE, NumberRoutes::add);
        // name, value, [expected]: Sets a counter.
        store("PUT", "/counters", SMALL, BY_STORE, NumberRoutes::setCounter);
        // name: Deletes a counter, and returns the `previous` number.
        store("DELETE", "/counters", SMALL, BY_STORE, NumberRoutes::deleteCounter);
        // [prefix], [limit]: Lists `counters` with `name` and `value`. `count` is the number of all
        // counters with the prefix.
        store("GET", "/counters/list", LARGE, BY_STORE, NumberRoutes::listCounters);
        // name: Sends a counter as the event `value`, and again after each change.
        watch("GET", "/counters/watch", BY_STORE, NumberRoutes::watchCounter);
        // name: Returns a `value` as text, or null.
        store("GET", "/values", LARGE, BY_STORE, NumberRoutes::getValue);
        // name, [expected], [if_absent]: Sets a value to the text in the body.
        store("PUT", "/values", LARGE, BY_STORE, NumberRoutes::setValue);
        // name, [expected]: Deletes a value.
        store("DELETE", "/values", LARGE, BY_STORE, NumberRoutes::deleteValue);
        // name: Sends a value as the event `value`, and again after each change.
        watch("GET", "/values/watch", BY_STORE, NumberRoutes::watchValue);
        // name: Returns a generator's last id as `value`.
        store("GET", "/ids", SMALL, BY_STORE, NumberRoutes::lastId);
        // name, [count]: Takes a block of ids from `first` to `last`, by default one.
        store("POST", "/ids", SMALL, BY_STORE, NumberRoutes::takeIds);
        // name, skip_to: Skips the ids up to `skip_to`, and returns the last id as `value`.
        store("PUT", "/ids", SMALL, BY_STORE, NumberRoutes::skipIds);
        // name: Deletes a generator of ids.
        store("DELETE", "/ids", SMALL, BY_STORE, NumberRoutes::deleteIds);
        // name: Sends the last id as the event `value`, and again after each change.
        watch("GET", "/ids/watch", BY_STORE, NumberRoutes::watchIds);
        // Lists the `limits` that this node has used, each with its `name` and the calls `granted`
        // and `refused`.
        store("GET", "/limits", SMALL, USER, NumberRoutes::limits);
        // name, rate, [period_ms], [burst], [permits]: Takes `permits` (1 by default) of a limit of
        // `rate` per `period_ms` (1,000 by default). If they are not `granted`, `retry_after_ms`
        // says when to try again.
        store("POST", "/limits", SMALL, BY_STORE, NumberRoutes::takePermits);
    }

    /** Users. */
    private void ofUsers(UserRoutes users) {
        // Returns your user's `name`.
        store("GET", "/login", SMALL, USER, UserRoutes::whoAmI);
        // name: Logs in with the password in the body, and returns a `token` that is valid for
        // `valid_ms`.
        store("POST", "/login", SMALL, EVERYBODY, users::login);
        // Ends the token that the request carries.
        store("DELETE", "/login", SMALL, USER, users::logout);
        // Lists what each role allows.
        store("GET", "/roles", LARGE, BY_STORE, UserRoutes::roles);
        // name, what, [of], [read], [write]: Gives a role the right to read, to write, or both.
        // `what` is a kind such as `key` or `lock`, and `of` is the name of that key or lock.
        store("POST", "/roles", SMALL, BY_STORE, UserRoutes::allow);
        // name, [what], [of]: Takes a right from a role. Without `what`, it deletes the role.
        store("DELETE", "/roles", SMALL, BY_STORE, UserRoutes::disallow);
        // Lists the users, each with its `roles`, the ids of its `tokens`, and whether it has a
        // `password`.
        store("GET", "/users", LARGE, BY_STORE, UserRoutes::users);
        // name, role: Gives a role to a user.
        store("POST", "/users", SMALL, BY_STORE, UserRoutes::grant);
        // name, [role]: Takes a role from a user. Without `role`, it deletes the user.
        store("DELETE", "/users", SMALL, BY_STORE, UserRoutes::revoke);
        // name: Changes your own password, with the body `{"present":"OLD","next":"NEW"}`. This
        // needs no role and no certificate.
        store("POST", "/users/password", SMALL, EVERYBODY, users::changePassword);
        // name: Sets a user's password to the body.
        store("PUT", "/users/password", SMALL, BY_STORE, UserRoutes::setPassword);
        // name: Makes a `token` for a user, and returns it with its `id`. It is never shown again.
        store("POST", "/users/tokens", SMALL, BY_STORE, UserRoutes::newToken);
        // id: Revokes a token.
        store("DELETE", "/users/tokens", SMALL, BY_STORE, users::revokeToken);
    }

    /**
     * Replicas. {@code node} is the name of a node or, if it has a replica, the id of that replica.
     */
    private void ofGroup(RaftRoutes raft) {
        // Shows each replica's own state, and up to 100 `members` as its node sees them. Without a
        // majority, `lost_majority` says which voters are gone, and what to do. `arbiter` has its
        // `place`, `generation`, `lease_ms`, any `problem`, and a possible `loss` of writes.
        // `zookeeper` and `consul` say whether these ports of this node are `serving`, the `reason`
        // if not, and their figures.
        store("GET", "/raft", SMALL, BY_STORE, raft::status);
        // node: Adds a running node as a learner.
        store("POST", "/raft/add", SMALL, BY_STORE, RaftRoutes::add);
        // node: Removes all replicas of a running node. After status 200, you can stop the node.
        store("POST", "/raft/decommission", SMALL, BY_STORE, RaftRoutes::decommission);
        // node: Makes a replica a voter.
        store("POST", "/raft/promote", SMALL, BY_STORE, RaftRoutes::promote);
        // force: Recovers from a lost majority, which can lose acknowledged writes. The status is
        // 409 while a majority answers. The response comes at the end, with the ids
        // `former_cluster` and `cluster`, the `node` whose log continues, and `term` and `last` of
        // its last entry. `nodes` lists the new cluster, and `behind` the running nodes that stayed
        // in the former one. `backup` names a backup that had more than that log, and was taken.
        store("POST", "/raft/recover", SMALL, BY_HANDLER, RaftRoutes::recover);
        // node: Removes a replica.
        store("POST", "/raft/remove", SMALL, BY_STORE, RaftRoutes::remove);
        // node: Makes a replica the leader.
        store("POST", "/raft/transfer", SMALL, BY_STORE, RaftRoutes::transfer);
        // Shows what is left of the quiet times after a restore or a recovery: `locks_ms`,
        // `elections_ms`, `etcd_ms`, `zookeeper_ms`, `consul_ms`, and a `text` for people. While
        // any is left, `GET /raft` has the same as `quiet`.
        store("GET", "/raft/quiet", SMALL, BY_STORE, RaftRoutes::quiet);
        // Ends the quiet times, and returns what was left of them.
        store("POST", "/raft/quiet/end", SMALL, BY_STORE, RaftRoutes::endQuiet);
        // Shows the state of the autopilot.
        store("GET", "/raft/autopilot", SMALL, BY_STORE, RaftRoutes::autopilot);
        // why: Pauses the autopilot, for a reason of 1 to 200 characters.
        store("POST", "/raft/autopilot/pause", SMALL, BY_STORE, RaftRoutes::pauseAutopilot);
        // Resumes the autopilot.
        store("POST", "/raft/autopilot/resume", SMALL, BY_STORE, RaftRoutes::resumeAutopilot);
    }

    private void add(String method, String path, Kind kind, Rights rights, Route.Handler handler) {
        byPath.computeIfAbsent(path, none -> new LinkedHashMap<>()).put(method, new Route(path, kind, rights, handler));
    }

    private void answer(String method, String path, Kind kind, Rights rights, Route.OfNode handler) {
        add(method, path, kind, rights, handler);
    }

    private void events(String path, Rights rights, Route.EventsOfNode handler) {
        add("GET", path, NODE, rights, handler);
    }

    private void follow(String method, String path, Rights rights, Route.EventsOfMember handler) {
        add(method, path, MEMBER, rights, handler);
    }

    private void store(String method, String path, Kind kind, Rights rights, Route.OfStore handler) {
        add(method, path, kind, rights, handler);
    }

    private void watch(String method, String path, Rights rights, Route.EventsOfStore handler) {
        add(method, path, SMALL, rights, handler);
    }

    Set<String> paths() {
        return byPath.keySet();
    }

    /** Returns the methods of a path; empty if there is no such path. */
    Set<String> methods(String path) {
        return byPath.getOrDefault(path, Map.of()).keySet();
    }

    @Nullable
    Route find(String path, String method) {
        return byPath.getOrDefault(path, Map.of()).get(method);
    }

    /** Returns whether a request needs no sender. */
    boolean isOpen(String path, String method) {
        Route route = find(path, method);
        if (route != null) {
            return route.rights().isOpen();
        }
        Collection<Route> others = byPath.getOrDefault(path, Map.of()).values();
        return others.isEmpty()
                ? path.startsWith("/health/")
                : others.stream().allMatch(other -> other.rights().isOpen());
    }
}
