using Quorate.Scheduler.Service.Configuration;

namespace Quorate.Scheduler.Service.Store;

/// <summary>The scheduler's tables, forward only: a new version is a new entry, an old entry never changes.</summary>
/// <remarks>
/// Identifiers are text, instants are unix milliseconds, documents are JSON text: the same statements run on PostgreSQL and on
/// SQLite. A service's whole record is its document; the columns beside it are what queries and operators filter by. On PostgreSQL the
/// views of <see cref="SqlViews"/> show columns of these tables: a column that one of them shows keeps its name and type.
/// </remarks>
internal static class SchedulerSchema
{
    /// <summary>Who owns these tables, and their names' prefix.</summary>
    public const string Owner = "scheduler";

    /// <summary>In the order they are applied.</summary>
    public static readonly IReadOnlyList<string> Migrations =
    [
        """
        CREATE TABLE scheduler_service (
            id TEXT PRIMARY KEY,
            name TEXT NOT NULL UNIQUE,
            state TEXT NOT NULL,
            owner TEXT,
            owner_incarnation TEXT,
            last_owner TEXT,
            epoch BIGINT NOT NULL,
            flags TEXT NOT NULL,
            restarts INTEGER NOT NULL,
            since BIGINT NOT NULL,
            reason TEXT NOT NULL,
            deadline BIGINT,
            retry_at BIGINT,
            awaits_transition INTEGER NOT NULL,
            held_on TEXT,
            document TEXT NOT NULL,
            version BIGINT NOT NULL,
            parked TEXT
        )
        """,
        "CREATE INDEX scheduler_service_owner ON scheduler_service (owner)",
        "CREATE INDEX scheduler_service_deadline ON scheduler_service (deadline)",
        "CREATE INDEX scheduler_service_state ON scheduler_service (state)",
        """
        CREATE TABLE scheduler_history (
            id {identity},
            service TEXT NOT NULL,
            at BIGINT NOT NULL,
            from_state TEXT NOT NULL,
            to_state TEXT NOT NULL,
            owner TEXT,
            epoch BIGINT NOT NULL,
            reason TEXT NOT NULL,
            cause TEXT NOT NULL
        )
        """,
        "CREATE INDEX scheduler_history_service ON scheduler_history (service, id)",
        """
        CREATE TABLE scheduler_operation (
            request_id TEXT PRIMARY KEY,
            operation TEXT NOT NULL UNIQUE,
            service TEXT NOT NULL,
            command TEXT NOT NULL,
            node TEXT,
            state TEXT NOT NULL,
            result TEXT,
            owner TEXT,
            reasons TEXT,
            requested_at BIGINT NOT NULL,
            answered_at BIGINT
        )
        """,
        """
        CREATE TABLE scheduler_membership (
            id INTEGER PRIMARY KEY,
            generation BIGINT NOT NULL,
            document TEXT NOT NULL
        )
        """,
        """
        CREATE TABLE scheduler_configuration (
            digest TEXT PRIMARY KEY,
            version INTEGER NOT NULL,
            text TEXT NOT NULL,
            stored_at BIGINT NOT NULL
        )
        """,
        "CREATE INDEX scheduler_operation_state ON scheduler_operation (state)",
        "ALTER TABLE scheduler_operation ADD COLUMN is_refused INTEGER NOT NULL DEFAULT 0",
        """
        CREATE TABLE scheduler_fence_attempt (
            id {identity},
            node TEXT NOT NULL,
            at BIGINT NOT NULL,
            document TEXT NOT NULL
        )
        """,
        "CREATE INDEX scheduler_fence_attempt_node ON scheduler_fence_attempt (node, id)",
        """
        CREATE TABLE scheduler_inventory (
            node TEXT NOT NULL,
            incarnation TEXT NOT NULL,
            sequence BIGINT NOT NULL,
            seen_at BIGINT NOT NULL,
            PRIMARY KEY (node, incarnation)
        )
        """,
        "ALTER TABLE scheduler_operation ADD COLUMN incarnation TEXT",
        // Commands about a node were stored as taken, which nothing sent again or answered.
        "UPDATE scheduler_operation SET state = 'accepted' WHERE state = 'taken' AND service = ''",
        // For the cleaning: without it every ten minutes reads a month of commands.
        "CREATE INDEX scheduler_operation_answered ON scheduler_operation (answered_at)",
        "ALTER TABLE scheduler_configuration ADD COLUMN request_id TEXT NOT NULL DEFAULT ''",
        // One row: locked by whoever puts a configuration into force, and the digest of the one evaluated last.
        "CREATE TABLE scheduler_configuration_turn (id INTEGER PRIMARY KEY, evaluated TEXT)",
        "INSERT INTO scheduler_configuration_turn (id, evaluated) VALUES (1, NULL)",
        """
        CREATE TABLE scheduler_message (
            id {identity},
            number INTEGER NOT NULL,
            at BIGINT NOT NULL,
            component TEXT NOT NULL,
            service TEXT,
            node TEXT,
            text TEXT NOT NULL
        )
        """,
        "CREATE INDEX scheduler_message_number ON scheduler_message (number, id)",
        """
        CREATE TABLE scheduler_event (
            id {identity},
            transaction_id {transaction},
            at BIGINT NOT NULL,
            kind TEXT NOT NULL,
            service TEXT,
            node TEXT,
            text TEXT NOT NULL,
            document TEXT NOT NULL
        )
        """,
        // The order in which they are told: by id alone one could appear behind a reader's back.
        "CREATE INDEX scheduler_event_order ON scheduler_event (transaction_id, id)",
        // Where the trace of the last change stands (W3C traceparent): an order that is sent again goes on there.
        "ALTER TABLE scheduler_service ADD COLUMN trace TEXT",
        // What of a configuration SQL asks for: see ConfigurationOutline. Filled in at start for one that was stored before.
        "ALTER TABLE scheduler_configuration ADD COLUMN outline TEXT",
        // Commands are listed by time, page by page.
        "CREATE INDEX scheduler_operation_requested ON scheduler_operation (requested_at, operation)",
        "CREATE TABLE scheduler_placement (service TEXT PRIMARY KEY, document TEXT NOT NULL)",
        "CREATE TABLE scheduler_confirmation (scheduler TEXT PRIMARY KEY, confirmed_at BIGINT NOT NULL, expires_at BIGINT NOT NULL)",
        """
        CREATE TABLE scheduler_agent_run (
            id TEXT PRIMARY KEY, service TEXT NOT NULL, epoch BIGINT NOT NULL, at BIGINT NOT NULL, failures INTEGER NOT NULL,
            document TEXT NOT NULL)
        """,
        "CREATE INDEX scheduler_agent_run_service ON scheduler_agent_run (service, epoch, at)",
        """
        CREATE TABLE scheduler_failure_count (
            service TEXT, resource TEXT, action TEXT, failures BIGINT NOT NULL, PRIMARY KEY (service, resource, action))
        """,
        "CREATE TABLE scheduler_inspectable (node TEXT, incarnation TEXT, at BIGINT NOT NULL, PRIMARY KEY (node, incarnation))",
        "CREATE TABLE scheduler_inspection (id TEXT, node TEXT, at BIGINT NOT NULL, document TEXT NOT NULL, PRIMARY KEY (id, node))",
        "CREATE INDEX scheduler_service_held ON scheduler_service (held_on) WHERE held_on IS NOT NULL",
        "CREATE INDEX scheduler_service_parked ON scheduler_service (name) WHERE parked IS NOT NULL",
        """
        CREATE TABLE scheduler_alert (
            target TEXT PRIMARY KEY, version BIGINT NOT NULL DEFAULT 0, last_event TEXT NOT NULL, next_alert BIGINT NOT NULL DEFAULT 0,
            wait_seconds BIGINT NOT NULL DEFAULT 0, failures BIGINT NOT NULL DEFAULT 0, error TEXT, dropped_at BIGINT)
        """,
        "CREATE TABLE scheduler_report (scheduler TEXT PRIMARY KEY, renewal BIGINT NOT NULL, document TEXT NOT NULL)",
        "CREATE TABLE scheduler_problem (id TEXT PRIMARY KEY, document TEXT NOT NULL)",
        "ALTER TABLE scheduler_operation ADD COLUMN allows_restart INTEGER NOT NULL DEFAULT 0",
        // For the column health of the SQL views: see StoredVerdicts.
        "ALTER TABLE scheduler_service ADD COLUMN verdict TEXT",
        "ALTER TABLE scheduler_service ADD COLUMN verdict_version BIGINT",
        "ALTER TABLE scheduler_membership ADD COLUMN verdicts TEXT",
        "ALTER TABLE scheduler_membership ADD COLUMN verdicts_generation BIGINT",
        ParserQuotes.Removal,
        "ALTER TABLE scheduler_operation ADD COLUMN author TEXT",
        "ALTER TABLE scheduler_configuration ADD COLUMN author TEXT",
        "CREATE TABLE scheduler_attributes (id INTEGER PRIMARY KEY, document TEXT)",
        "INSERT INTO scheduler_attributes (id, document) VALUES (1, NULL)",
        // A copy of confirmed_at. Release 0.5.0 takes a row in which the two differ for that of a scheduler of 0.2.0.
        "ALTER TABLE scheduler_confirmation ADD COLUMN knows_clones_at BIGINT",
        "ALTER TABLE scheduler_operation ADD COLUMN parent TEXT",
        "CREATE INDEX scheduler_operation_parent ON scheduler_operation (parent) WHERE parent IS NOT NULL",
        "ALTER TABLE scheduler_operation ADD COLUMN argument TEXT",
        "CREATE TABLE scheduler_token (hash TEXT PRIMARY KEY, name TEXT NOT NULL, role TEXT NOT NULL, expires_at BIGINT)",
        "CREATE TABLE scheduler_finding (part TEXT PRIMARY KEY, document TEXT NOT NULL)",
        "CREATE TABLE scheduler_drain (node TEXT PRIMARY KEY, document TEXT NOT NULL)",
        "CREATE TABLE scheduler_roll (id INTEGER PRIMARY KEY, state TEXT, version BIGINT NOT NULL, document TEXT)",
        "INSERT INTO scheduler_roll (id, version) VALUES (1, 0)",
        "CREATE TABLE scheduler_alert_target (name TEXT PRIMARY KEY, document TEXT NOT NULL)",
        """
        CREATE TABLE scheduler_availability (
            id {identity}, service TEXT NOT NULL, at BIGINT NOT NULL, kind TEXT NOT NULL, cause TEXT NOT NULL)
        """,
        "CREATE INDEX scheduler_availability_of_service ON scheduler_availability (service, id)",
        "CREATE TABLE scheduler_gap (started_at BIGINT PRIMARY KEY, ended_at BIGINT NOT NULL)",
        "ALTER TABLE scheduler_configuration ADD COLUMN summary TEXT",
        "ALTER TABLE scheduler_service ADD COLUMN successor TEXT",
        // A scheduler of 0.5.0 would drop the successor from the document. It does not set this column, so that its write fails.
        "ALTER TABLE scheduler_service ADD COLUMN successor_version BIGINT CHECK (successor IS NULL OR successor_version = version)",
        // A copy of confirmed_at, from which it differs in the row of a scheduler of 0.5.0.
        "ALTER TABLE scheduler_confirmation ADD COLUMN knows_successors_at BIGINT",
        "ALTER TABLE scheduler_token ADD COLUMN services TEXT",
        "ALTER TABLE scheduler_operation ADD COLUMN reported_login TEXT",
        "ALTER TABLE scheduler_configuration ADD COLUMN reported_login TEXT",
        $"ALTER TABLE scheduler_configuration ADD COLUMN public_digest TEXT NOT NULL DEFAULT '{StoredConfiguration.UnknownDigest}'",
    ];
}
