namespace Quorate.Scheduler.Service.Store;

/// <summary>The views of schema <c>quorate</c>: what others may read by SQL, on PostgreSQL alone. <c>docs/queries.md</c> is their description and promise.</summary>
/// <remarks>
/// Names and values are those of the HTTP API's views, in snake case. A set of migrations apart from the tables', since a user without the rights for it
/// must not keep a scheduler from starting. A later migration replaces a view by <c>CREATE OR REPLACE</c>, never by dropping it: that keeps what
/// administrators granted, and the server itself refuses to take a column away.
/// </remarks>
internal static class SqlViews
{
    /// <summary>The owner of these migrations.</summary>
    public const string Owner = "scheduler views";

    /// <summary>The group whose members may read the views, and nothing beneath them.</summary>
    public const string Reader = "quorate_reader";

    /// <summary>Makes the group where there is none and the user may; says nothing where not.</summary>
    public const string MakeReader = $"""
        DO $$
        BEGIN
            IF to_regrole('{Reader}') IS NULL THEN
                CREATE ROLE {Reader} NOLOGIN;
            END IF;
        EXCEPTION
            -- No right to make roles; or another cluster on this server made it at the same moment.
            WHEN insufficient_privilege OR duplicate_object OR unique_violation THEN NULL;
        END $$
        """;

    /// <summary>Gives the group its rights. Each view by name: where an administrator put the tables into the same schema, they stay closed.</summary>
    public const string GrantReader = $"""
        GRANT USAGE ON SCHEMA quorate TO {Reader};
        GRANT SELECT ON quorate.cluster, quorate.nodes, quorate.services, quorate.transitions, quorate.operations TO {Reader};
        GRANT SELECT ON quorate.events, quorate.configurations, quorate.attributes, quorate.findings, quorate.roll TO {Reader};
        GRANT SELECT ON quorate.outages TO {Reader}
        """;

    /// <summary>The configuration in force.</summary>
    private const string InForce =
        "(SELECT version, digest, public_digest, outline::jsonb AS outline FROM scheduler_configuration"
        + " ORDER BY version DESC, stored_at DESC LIMIT 1) AS configuration";

    /// <summary>The newest membership. A NUL, which anything from outside may contain, is none of a text in this database.</summary>
    private const string Membership = """
        (SELECT replace(document, '\u0000', '\ufffd')::jsonb AS document FROM scheduler_membership WHERE id = 1) AS membership
        """;

    /// <summary>The freshness of the data, by the same rule as <see cref="Status.ConfirmationStore"/>.</summary>
    private const string CurrentFreshness = """
        (SELECT CASE bool_or((EXTRACT(EPOCH FROM clock_timestamp()) * 1000)::bigint BETWEEN confirmed_at AND expires_at)
                      WHEN TRUE THEN 'fresh' WHEN FALSE THEN 'stale' ELSE 'unknown' END
           FROM scheduler_confirmation)
        """;

    private const string Freshness = $", {CurrentFreshness} AS freshness";

    private const string ConfirmedAt =
        ", (SELECT TIMESTAMPTZ 'epoch' + MAX(confirmed_at) * INTERVAL '1 millisecond' FROM scheduler_confirmation) AS confirmed_at";

    private const string EventLogin = @", replace(document, '\u0000', '\ufffd')::jsonb ->> 'reportedLogin' AS reported_login";

    private const string Checks = ", scheduler_service.verdict::jsonb ->> 'checkResult' AS check_result"
        + ", COALESCE((scheduler_service.verdict::jsonb ->> 'isDisplaced')::boolean, FALSE) AS is_displaced";

    private const string InterruptedRun = ", (scheduler_service.verdict::jsonb ->> 'interruptedRunAt')::timestamptz AS interrupted_run_at";

    private const string Successor = ", scheduler_service.verdict::jsonb ->> 'successor' AS successor"
        + ", scheduler_service.verdict::jsonb ->> 'noSuccessorReason' AS no_successor_reason";

    private const string NodeDetails = ", COALESCE((member ->> 'isHandingOver')::boolean, FALSE) AS is_handing_over"
        + ", COALESCE(NULLIF(member -> 'problems', 'null'::jsonb), '[]'::jsonb) AS problems" + Freshness
        + ", COALESCE((member ->> 'isFlapping')::boolean, FALSE) AS is_flapping, member ->> 'boot' AS boot"
        + ", (member ->> 'ridesThroughUntil')::timestamptz AS rides_through_until"
        + ", NULLIF(member -> 'fenceDevices', 'null'::jsonb) AS fence_devices";

    /// <summary>The same rule as <see cref="Core.Maintenance.DrainProgress.StateOf"/>.</summary>
    private const string DrainState = """
        , CASE WHEN (member ->> 'isDrained')::boolean IS NOT TRUE THEN NULL
               WHEN EXISTS (
                   SELECT FROM quorate.services AS s
                   WHERE s.owner = node ->> 'name' OR (s.last_owner = node ->> 'name' AND 'held' = ANY (s.flags))
                       OR (s.is_displaced AND s.health <> 'off'
                           AND NOT (s.state = 'started' AND s.health IN ('ok', 'degraded')
                               AND COALESCE(s.check_result, 'passed') = 'passed')
                           AND NOT EXISTS (
                               SELECT FROM jsonb_array_elements(membership.document -> 'nodes') AS other
                               WHERE (other ->> 'isDrained')::boolean AND other ->> 'name' = s.last_owner
                                   AND s.last_owner <> node ->> 'name')))
               THEN 'draining' ELSE 'drained' END AS drain_state
        """;

    /// <summary>In the order they are applied.</summary>
    public static readonly IReadOnlyList<string> Migrations =
    [
        // Asked first: CREATE SCHEMA IF NOT EXISTS wants the right to make one even where it is there.
        """
        DO $$
        BEGIN
            IF to_regnamespace('quorate') IS NULL THEN
                CREATE SCHEMA quorate;
            END IF;
        END $$
        """,
        Cluster(more: ""),
        Nodes(more: ""),
        // What was taken out of the configuration is shown until it is proven to run nowhere, as everywhere.
        Services(more: ""),
        """
        CREATE OR REPLACE VIEW quorate.transitions AS
        SELECT id,
               service,
               TIMESTAMPTZ 'epoch' + at * INTERVAL '1 millisecond' AS at,
               from_state,
               to_state,
               owner,
               epoch,
               reason,
               cause
        FROM scheduler_history
        """,
        Operations(more: ""),
        Nodes(more: ", COALESCE((member ->> 'isHandingOver')::boolean, FALSE) AS is_handing_over"),
        Nodes(more: ", COALESCE((member ->> 'isHandingOver')::boolean, FALSE) AS is_handing_over"
            + ", COALESCE(NULLIF(member -> 'problems', 'null'::jsonb), '[]'::jsonb) AS problems"),
        Cluster(more: Freshness + ConfirmedAt),
        Services(more: Freshness),
        Nodes(more: ", COALESCE((member ->> 'isHandingOver')::boolean, FALSE) AS is_handing_over"
            + ", COALESCE(NULLIF(member -> 'problems', 'null'::jsonb), '[]'::jsonb) AS problems" + Freshness),
        Nodes(more: ", COALESCE((member ->> 'isHandingOver')::boolean, FALSE) AS is_handing_over"
            + ", COALESCE(NULLIF(member -> 'problems', 'null'::jsonb), '[]'::jsonb) AS problems" + Freshness
            + ", COALESCE((member ->> 'isFlapping')::boolean, FALSE) AS is_flapping"),
        Services(
            more: Freshness + ", worst.verdict ->> 'health' AS health, worst.verdict ->> 'reason' AS health_reason",
            join: Health.StoredVerdicts.Join(CurrentFreshness)),
        Operations(more: ", author"),
        Events(more: ""),
        Configurations(more: ""),
        ServicesWithClones(more: ""),
        // The same rule as AttributeTable.Live: a value until reboot ends with its incarnation.
        $"""
        CREATE OR REPLACE VIEW quorate.attributes AS
        SELECT stored.node, stored.name, stored.value, stored.incarnation IS NOT NULL AS until_reboot
        FROM scheduler_attributes
        CROSS JOIN LATERAL jsonb_to_recordset(replace(scheduler_attributes.document, '\u0000', '\ufffd')::jsonb -> 'rows')
            AS stored (node text, name text, value text, incarnation text, generation bigint)
        WHERE left(stored.name, 1) <> '#' AND NOT EXISTS (
            SELECT FROM {Membership}, jsonb_array_elements(membership.document -> 'nodes') AS member
            WHERE member ->> 'name' = stored.node AND (membership.document ->> 'generation')::bigint >= stored.generation
                AND stored.incarnation IS NOT NULL AND member ->> 'incarnation' IS NOT NULL
                AND (member ->> 'incarnation' <> stored.incarnation OR member ->> 'state' IN ('fenced', 'left')))
        """,
        Nodes(more: NodeDetails),
        ServicesWithClones(more: Checks),
        // Without a scheduler nobody stores that the state is unconfirmed, and the list must not look empty then.
        $"""
        CREATE OR REPLACE VIEW quorate.findings AS
        SELECT code, severity, subject, node, service, text, remedy
        FROM (SELECT replace(document, '\u0000', '\ufffd')::jsonb AS list FROM scheduler_finding WHERE part = 'current') AS stored,
            jsonb_to_recordset(stored.list)
                AS finding (code text, severity text, subject text, node text, service text, text text, remedy text)
        WHERE code <> 'unconfirmed'
        UNION ALL
        SELECT 'unconfirmed', 'critical', NULL, NULL, NULL, 'No quorum replica confirms this state.', 'Run: quorate status'
        WHERE {CurrentFreshness} <> 'fresh'
        """,
        ServicesWithClones(more: Checks + InterruptedRun),
        Nodes(more: NodeDetails + DrainState),
        // The command and its output can hold secrets.
        Roll(more: ""),
        $"""
        CREATE OR REPLACE VIEW quorate.outages AS
        SELECT service, kind, kind = 'planned' AS is_planned,
               TIMESTAMPTZ 'epoch' + started_at * INTERVAL '1 millisecond' AS started_at,
               TIMESTAMPTZ 'epoch' + ended_at * INTERVAL '1 millisecond' AS ended_at, cause
        FROM (
            SELECT service, kind, at AS started_at, LEAD(at) OVER (PARTITION BY service ORDER BY id) AS ended_at, cause
            FROM (
                SELECT id, service, kind, cause, MAX(at) OVER earlier AS at, LAG(kind) OVER earlier AS former FROM scheduler_availability
                WINDOW earlier AS (PARTITION BY service ORDER BY id)) AS marks
            WHERE former IS DISTINCT FROM kind
            UNION ALL
            SELECT NULL, 'unknown', started_at, ended_at, '{Core.Availability.AvailabilityReport.GapCause}' FROM scheduler_gap) AS periods
        WHERE kind NOT IN ('works', 'new')
        """,
        ServicesWithClones(more: Checks + InterruptedRun + Successor),
        Operations(more: ", author, reported_login"),
        Events(more: EventLogin),
        Configurations(more: ", reported_login"),
        Roll(more: ", roll ->> 'reportedLogin' AS reported_login"),
        // These three showed the digest of the text.
        Cluster(more: Freshness + ConfirmedAt),
        Events(more: EventLogin),
        Configurations(more: ", reported_login"),
    ];

    private static string ServicesWithClones(string more) =>
        Services(
            more: Freshness + ", worst.verdict ->> 'health' AS health, worst.verdict ->> 'reason' AS health_reason"
                + ", clone_name, clone_role" + more,
            join: Health.StoredVerdicts.Join(CurrentFreshness) + $"""

                LEFT JOIN (
                    SELECT listed.service, listed.name AS clone_name, listed.role AS clone_role FROM {InForce},
                        jsonb_to_recordset(configuration.outline -> 'members') AS listed (service text, name text, role text)
                ) AS in_clone ON in_clone.service = scheduler_service.name
                """);

    /// <summary>One row for each node.</summary>
    /// <param name="more">Columns that came later; the server takes them at the end alone.</param>
    private static string Nodes(string more) =>
        $"""
        CREATE OR REPLACE VIEW quorate.nodes AS
        SELECT node ->> 'name' AS name,
               (node ->> 'id')::integer AS id,
               COALESCE(member ->> 'state', 'absent') AS state,
               (node ->> 'votes')::integer AS votes,
               member ->> 'incarnation' AS incarnation,
               COALESCE((member ->> 'since')::timestamptz, TIMESTAMPTZ '0001-01-01 00:00:00+00') AS since,
               COALESCE((member ->> 'isDrained')::boolean, FALSE) AS is_drained,
               COALESCE(member ->> 'onLeaseLoss', 'stop') AS on_lease_loss{more}
        FROM {InForce}
        CROSS JOIN LATERAL jsonb_array_elements(configuration.outline -> 'nodes') AS node
        LEFT JOIN ({Membership} CROSS JOIN LATERAL jsonb_array_elements(membership.document -> 'nodes') AS member) ON member ->> 'name' = node ->> 'name'
        """;

    private static string Operations(string more) =>
        $"""
        CREATE OR REPLACE VIEW quorate.operations AS
        SELECT operation,
               request_id,
               command,
               NULLIF(service, '') AS service,
               NULLIF(node, '') AS node,
               state,
               lower(left(result, 1)) || substr(result, 2) AS result,
               CASE result
                   WHEN 'Success' THEN 0 WHEN 'Fail' THEN -1 WHEN 'Abort' THEN -2 WHEN 'NoService' THEN -4 WHEN 'Deadlock' THEN -5
                   WHEN 'Again' THEN -6 WHEN 'Depend' THEN -7 WHEN 'Invalid' THEN -8 WHEN 'Quorum' THEN -9 WHEN 'AlreadyRunning' THEN -10
                   WHEN 'Frozen' THEN -11 WHEN 'NoNode' THEN -12 WHEN 'FencePending' THEN -13 WHEN 'Domain' THEN -15 WHEN 'Exclusive' THEN -16
                   WHEN 'Relocated' THEN -17 WHEN 'Permission' THEN -18 WHEN 'Warning' THEN -19
               END AS code,
               is_refused <> 0 AS is_refused,
               owner,
               ARRAY(SELECT jsonb_array_elements_text(replace(COALESCE(reasons, '[]'), '\u0000', '\ufffd')::jsonb)) AS reasons,
               TIMESTAMPTZ 'epoch' + requested_at * INTERVAL '1 millisecond' AS requested_at,
               TIMESTAMPTZ 'epoch' + answered_at * INTERVAL '1 millisecond' AS answered_at{more}
        FROM scheduler_operation
        """;

    private static string Events(string more) =>
        $"""
        CREATE OR REPLACE VIEW quorate.events AS
        SELECT transaction_id || '-' || id AS id,
               TIMESTAMPTZ 'epoch' + at * INTERVAL '1 millisecond' AS at,
               kind,
               service,
               node,
               text,
               replace(document, '\u0000', '\ufffd')::jsonb ->> 'author' AS author,
               regexp_replace(replace(document, '\u0000', '\ufffd'), '{Service.Events.EventStore.DigestField}', '\1')::jsonb
                   AS details{more}
        FROM scheduler_event
        """;

    private static string Configurations(string more) =>
        $"""
        CREATE OR REPLACE VIEW quorate.configurations AS
        SELECT version,
               public_digest AS digest,
               TIMESTAMPTZ 'epoch' + stored_at * INTERVAL '1 millisecond' AS since,
               request_id,
               author,
               digest = (SELECT configuration.digest FROM {InForce}) AS is_in_force{more}
        FROM scheduler_configuration
        """;

    private static string Roll(string more) =>
        $"""
        CREATE OR REPLACE VIEW quorate.roll AS
        SELECT roll ->> 'id' AS id,
               lower(state) AS state,
               roll ->> 'reason' AS reason,
               (roll ->> 'reboots')::boolean AS reboots,
               roll ->> 'author' AS author,
               (roll ->> 'startedAt')::timestamptz AS started_at,
               (roll ->> 'endedAt')::timestamptz AS ended_at,
               entry.position::integer AS position,
               entry.node ->> 'name' AS node,
               entry.node ->> 'step' AS step,
               (entry.node ->> 'exitCode')::integer AS exit_code{more}
        FROM (SELECT state, replace(document, '\u0000', '\ufffd')::jsonb AS roll FROM scheduler_roll) AS stored,
            jsonb_array_elements(roll -> 'nodes') WITH ORDINALITY AS entry (node, position)
        """;

    private static string Cluster(string more) =>
        $"""
        CREATE OR REPLACE VIEW quorate.cluster AS
        SELECT configuration.outline ->> 'clusterName' AS name,
               COALESCE((membership.document ->> 'isQuorate')::boolean, FALSE) AS is_quorate,
               COALESCE((membership.document ->> 'generation')::bigint, 0) AS generation,
               COALESCE((membership.document ->> 'votes')::integer, 0) AS votes,
               COALESCE((membership.document ->> 'votesNeeded')::integer, (configuration.outline ->> 'votesNeeded')::integer) AS votes_needed,
               COALESCE((membership.document ->> 'isMaintenance')::boolean, FALSE) AS is_maintenance,
               COALESCE((membership.document ->> 'isLocked')::boolean, FALSE) AS is_locked,
               configuration.version AS configuration_version,
               configuration.public_digest AS configuration_digest{more}
        FROM {InForce} LEFT JOIN {Membership} ON TRUE
        """;

    private static string Services(string more, string join = "") =>
        $"""
        CREATE OR REPLACE VIEW quorate.services AS
        SELECT name,
               state,
               owner,
               last_owner,
               epoch,
               string_to_array(concat_ws(',', NULLIF(flags, ''), CASE WHEN parked IS NOT NULL THEN 'parked' END), ',') AS flags,
               restarts,
               TIMESTAMPTZ 'epoch' + since * INTERVAL '1 millisecond' AS since,
               COALESCE(parked, reason) AS reason{more}
        FROM scheduler_service{join}
        WHERE owner IS NOT NULL OR held_on IS NOT NULL
            OR name IN (SELECT jsonb_array_elements_text(configuration.outline -> 'services') FROM {InForce})
        """;
}
