# Generated from the contracts by the test When_the_bus_is_documented; not written by hand.
asyncapi: 3.0.0
info:
  title: Quorate
  version: 1.0.0
  description: "Commands and queries are plain JSON, published to the exchange of their name (behind the bus prefix of the cluster, when it has one) with any routing key. Give reply_to a queue of your own, or amq.rabbitmq.reply-to, and the answer comes there as plain JSON with your correlation_id; its AMQP type is the name of the message. correlation_id and message_id are optional. A command is idempotent by requestId: sent again it changes nothing and gets the same answer. expiresAt, and the expiration of AMQP, are honoured. Unknown fields are ignored. What cannot be understood is answered with the reason, raised as #37, #38 or #39, and kept in the error queue. Events come in MassTransit's envelope: read the field message. Declare your queue and its bindings with each connection: a broker that loses its power forgets what was declared in the last seconds before."
defaultContentType: application/json
channels:
  AcceptArbiter:
    address: AcceptArbiter
    messages:
      AcceptArbiter:
        $ref: '#/components/messages/AcceptArbiter'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: AcceptArbiter
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  AcknowledgeFence:
    address: AcknowledgeFence
    messages:
      AcknowledgeFence:
        $ref: '#/components/messages/AcknowledgeFence'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: AcknowledgeFence
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  ApplyConfiguration:
    address: ApplyConfiguration
    messages:
      ApplyConfiguration:
        $ref: '#/components/messages/ApplyConfiguration'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: ApplyConfiguration
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  ConfirmServiceStopped:
    address: ConfirmServiceStopped
    messages:
      ConfirmServiceStopped:
        $ref: '#/components/messages/ConfirmServiceStopped'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: ConfirmServiceStopped
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  ConvalesceService:
    address: ConvalesceService
    messages:
      ConvalesceService:
        $ref: '#/components/messages/ConvalesceService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: ConvalesceService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  DisableService:
    address: DisableService
    messages:
      DisableService:
        $ref: '#/components/messages/DisableService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: DisableService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  DrainNode:
    address: DrainNode
    messages:
      DrainNode:
        $ref: '#/components/messages/DrainNode'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: DrainNode
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  EnableService:
    address: EnableService
    messages:
      EnableService:
        $ref: '#/components/messages/EnableService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: EnableService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  FenceNode:
    address: FenceNode
    messages:
      FenceNode:
        $ref: '#/components/messages/FenceNode'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: FenceNode
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  FreezeService:
    address: FreezeService
    messages:
      FreezeService:
        $ref: '#/components/messages/FreezeService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: FreezeService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  LockServices:
    address: LockServices
    messages:
      LockServices:
        $ref: '#/components/messages/LockServices'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: LockServices
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  MigrateService:
    address: MigrateService
    messages:
      MigrateService:
        $ref: '#/components/messages/MigrateService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: MigrateService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  RelocateService:
    address: RelocateService
    messages:
      RelocateService:
        $ref: '#/components/messages/RelocateService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: RelocateService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  RestartService:
    address: RestartService
    messages:
      RestartService:
        $ref: '#/components/messages/RestartService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: RestartService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  SetMaintenance:
    address: SetMaintenance
    messages:
      SetMaintenance:
        $ref: '#/components/messages/SetMaintenance'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: SetMaintenance
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  StopService:
    address: StopService
    messages:
      StopService:
        $ref: '#/components/messages/StopService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: StopService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  UndrainNode:
    address: UndrainNode
    messages:
      UndrainNode:
        $ref: '#/components/messages/UndrainNode'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: UndrainNode
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  UnfreezeService:
    address: UnfreezeService
    messages:
      UnfreezeService:
        $ref: '#/components/messages/UnfreezeService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: UnfreezeService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  UnlockServices:
    address: UnlockServices
    messages:
      UnlockServices:
        $ref: '#/components/messages/UnlockServices'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: UnlockServices
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  UnparkService:
    address: UnparkService
    messages:
      UnparkService:
        $ref: '#/components/messages/UnparkService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: UnparkService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  GetCluster:
    address: GetCluster
    messages:
      GetCluster:
        $ref: '#/components/messages/GetCluster'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: GetCluster
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  GetHistory:
    address: GetHistory
    messages:
      GetHistory:
        $ref: '#/components/messages/GetHistory'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: GetHistory
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  GetService:
    address: GetService
    messages:
      GetService:
        $ref: '#/components/messages/GetService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: GetService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  answers:
    address: 
    title: The queue named in reply_to
    messages:
      CommandAnswered:
        $ref: '#/components/messages/CommandAnswered'
      ClusterView:
        $ref: '#/components/messages/ClusterView'
      DoctorView:
        $ref: '#/components/messages/DoctorView'
      NotFound:
        $ref: '#/components/messages/NotFound'
      PlacementView:
        $ref: '#/components/messages/PlacementView'
      ServiceHistory:
        $ref: '#/components/messages/ServiceHistory'
      ServiceLogsView:
        $ref: '#/components/messages/ServiceLogsView'
      ServiceResourcesView:
        $ref: '#/components/messages/ServiceResourcesView'
      ServiceView:
        $ref: '#/components/messages/ServiceView'
  CommandAnsweredEvent:
    address: CommandAnswered
    messages:
      CommandAnsweredEvent:
        $ref: '#/components/messages/CommandAnsweredEvent'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: CommandAnswered
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  FenceAttemptedEvent:
    address: FenceAttempted
    messages:
      FenceAttemptedEvent:
        $ref: '#/components/messages/FenceAttemptedEvent'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: FenceAttempted
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  MembershipChangedEvent:
    address: MembershipChanged
    messages:
      MembershipChangedEvent:
        $ref: '#/components/messages/MembershipChangedEvent'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: MembershipChanged
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  MessageRaisedEvent:
    address: MessageRaised
    messages:
      MessageRaisedEvent:
        $ref: '#/components/messages/MessageRaisedEvent'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: MessageRaised
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  QuorumDissolvedEvent:
    address: QuorumDissolved
    messages:
      QuorumDissolvedEvent:
        $ref: '#/components/messages/QuorumDissolvedEvent'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: QuorumDissolved
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  QuorumFormedEvent:
    address: QuorumFormed
    messages:
      QuorumFormedEvent:
        $ref: '#/components/messages/QuorumFormedEvent'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: QuorumFormed
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  ServiceTransitionedEvent:
    address: ServiceTransitioned
    messages:
      ServiceTransitionedEvent:
        $ref: '#/components/messages/ServiceTransitionedEvent'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: ServiceTransitioned
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
operations:
  AcceptArbiter:
    action: receive
    channel:
      $ref: '#/channels/AcceptArbiter'
    summary: 'An operator takes a database that went back for the truth: a new era begins (rule S14). Bound to the era that is not trusted: a late copy finds a newer one and changes nothing. Answered by CommandAnswered.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  AcknowledgeFence:
    action: receive
    channel:
      $ref: '#/channels/AcknowledgeFence'
    summary: 'An operator says that a lost node runs nothing any more (power cut, unplugged). Bound to one incarnation: if another one has joined meanwhile it is refused. Answered by CommandAnswered.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  ApplyConfiguration:
    action: receive
    channel:
      $ref: '#/channels/ApplyConfiguration'
    summary: 'Put a new cluster.conf into force: it is checked first, kept under its digest, given to every service of the cluster, and what runs follows it. Answered by CommandAnswered. Idempotent.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  ConfirmServiceStopped:
    action: receive
    channel:
      $ref: '#/channels/ConfirmServiceStopped'
    summary: "An operator's word that a service whose stop was never proven does not run on Node: it may start anywhere again. Answered by CommandAnswered."
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  ConvalesceService:
    action: receive
    channel:
      $ref: '#/channels/ConvalesceService'
    summary: Start again what was left stopped of a running service as non-critical. Answered by CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  DisableService:
    action: receive
    channel:
      $ref: '#/channels/DisableService'
    summary: Stop the service and keep it off until it is enabled; the only way out of failed. Answered by CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  DrainNode:
    action: receive
    channel:
      $ref: '#/channels/DrainNode'
    summary: 'Take a node out of use: its services leave it, and nothing is started there until it is undrained, over restarts too. Answered by CommandAnswered. Idempotent.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  EnableService:
    action: receive
    channel:
      $ref: '#/channels/EnableService'
    summary: Start the service, on Node or the best node. Answered by CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  FenceNode:
    action: receive
    channel:
      $ref: '#/channels/FenceNode'
    summary: "Cut a node off by its fence devices, now: an operator's order, or a service's when a stop failed. Bound to one incarnation. Answered by CommandAnswered as soon as it is accepted or refused; what comes of it is told by FenceAttempted and MembershipChanged. Asked for again while it is under way, it is accepted and changes nothing."
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  FreezeService:
    action: receive
    channel:
      $ref: '#/channels/FreezeService'
    summary: 'Leave the service alone, whatever happens, until it is unfrozen: it is neither recovered, moved nor stopped. Answered by CommandAnswered.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  LockServices:
    action: receive
    channel:
      $ref: '#/channels/LockServices'
    summary: 'Lock the cluster: nothing is started, recovered or moved until it is unlocked, or until quorum forms anew; stops go on. Answered by CommandAnswered. Idempotent.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  MigrateService:
    action: receive
    channel:
      $ref: '#/channels/MigrateService'
    summary: 'Move a service to Node while it runs: one whose resource can do that and has none below it, such as a vm. Answered by CommandAnswered.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  RelocateService:
    action: receive
    channel:
      $ref: '#/channels/RelocateService'
    summary: Move the service to Node or the best other node; if nobody can run it, back to its owner. Answered by CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  RestartService:
    action: receive
    channel:
      $ref: '#/channels/RestartService'
    summary: Stop the service and start it on the same node. Answered by CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  SetMaintenance:
    action: receive
    channel:
      $ref: '#/channels/SetMaintenance'
    summary: 'Switches maintenance of the whole cluster on or off: while it is on, no node stops its services for want of a lease, none is called lost, and nothing is recovered or fenced by itself. Answered by CommandAnswered once every node that is online has confirmed it, with the names of those that are not, or after half a minute with the names of those that did not confirm. Idempotent.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  StopService:
    action: receive
    channel:
      $ref: '#/channels/StopService'
    summary: Stop the service until the next node transition evaluates it again, or until it is enabled. Answered by CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  UndrainNode:
    action: receive
    channel:
      $ref: '#/channels/UndrainNode'
    summary: Put a drained node into use again. Answered by CommandAnswered. Idempotent.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  UnfreezeService:
    action: receive
    channel:
      $ref: '#/channels/UnfreezeService'
    summary: Take care of the service again. One whose owner died while it was frozen is started on the best node. Answered by CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  UnlockServices:
    action: receive
    channel:
      $ref: '#/channels/UnlockServices'
    summary: 'Unlock the cluster: what happened meanwhile is looked at. Answered by CommandAnswered. Idempotent.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  UnparkService:
    action: receive
    channel:
      $ref: '#/channels/UnparkService'
    summary: 'Take a service up again that was set aside after an internal error (flag parked): somebody has looked at it. Answered by CommandAnswered. Idempotent.'
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  GetCluster:
    action: receive
    channel:
      $ref: '#/channels/GetCluster'
    summary: Asks for the cluster at a glance. Answered by ClusterView, as GET /api/cluster and quorate status --json.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/ClusterView'
      - $ref: '#/channels/answers/messages/DoctorView'
      - $ref: '#/channels/answers/messages/NotFound'
  GetHistory:
    action: receive
    channel:
      $ref: '#/channels/GetHistory'
    summary: Asks for the transitions of one service. Answered by ServiceHistory, or by NotFound for a name that is not configured.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/ServiceHistory'
      - $ref: '#/channels/answers/messages/NotFound'
  GetService:
    action: receive
    channel:
      $ref: '#/channels/GetService'
    summary: Asks for one service. Answered by ServiceView, or by NotFound for a name that is not configured.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/ServiceView'
      - $ref: '#/channels/answers/messages/PlacementView'
      - $ref: '#/channels/answers/messages/ServiceResourcesView'
      - $ref: '#/channels/answers/messages/ServiceLogsView'
      - $ref: '#/channels/answers/messages/NotFound'
  CommandAnsweredEvent:
    action: send
    channel:
      $ref: '#/channels/CommandAnsweredEvent'
    summary: The final answer to a command, published once for each request id and kept for queries.
  FenceAttemptedEvent:
    action: send
    channel:
      $ref: '#/channels/FenceAttemptedEvent'
    summary: A fence agent ended. Published by quorum from the transaction that stored it; kept by the scheduler for queries.
  MembershipChangedEvent:
    action: send
    channel:
      $ref: '#/channels/MembershipChangedEvent'
    summary: 'The whole membership, published by quorum with every new generation and again every ttl; a receiver keeps the highest generation it saw. A node appears once, with its newest incarnation: an older incarnation that is not named has ended (rule S5).'
  MessageRaisedEvent:
    action: send
    channel:
      $ref: '#/channels/MessageRaisedEvent'
    summary: A numbered message (contracts/Catalogue) was raised somewhere in the cluster.
  QuorumDissolvedEvent:
    action: send
    channel:
      $ref: '#/channels/QuorumDissolvedEvent'
    summary: Votes fell below quorum (#1). Every executor stops all it runs (#69); the distributed state stays as it is. Permission is withdrawn by not renewing leases, so losing this message is safe (rule S1).
  QuorumFormedEvent:
    action: send
    channel:
      $ref: '#/channels/QuorumFormedEvent'
    summary: Enough votes are present again; published by quorum once for the generation in which it became true.
  ServiceTransitionedEvent:
    action: send
    channel:
      $ref: '#/channels/ServiceTransitionedEvent'
    summary: A service changed state; published from the same transaction that stored it.
components:
  messages:
    AcceptArbiter:
      name: AcceptArbiter
      summary: 'An operator takes a database that went back for the truth: a new era begins (rule S14). Bound to the era that is not trusted: a late copy finds a newer one and changes nothing. Answered by CommandAnswered.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/AcceptArbiter'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          era: 3
    AcknowledgeFence:
      name: AcknowledgeFence
      summary: 'An operator says that a lost node runs nothing any more (power cut, unplugged). Bound to one incarnation: if another one has joined meanwhile it is refused. Answered by CommandAnswered.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/AcknowledgeFence'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          node: n2
          incarnation: 3f2a9c51-1
    ApplyConfiguration:
      name: ApplyConfiguration
      summary: 'Put a new cluster.conf into force: it is checked first, kept under its digest, given to every service of the cluster, and what runs follows it. Answered by CommandAnswered. Idempotent.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ApplyConfiguration'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          text: <cluster name="alpha" config_version="42">...</cluster>
          baseVersion: 3
    ConfirmServiceStopped:
      name: ConfirmServiceStopped
      summary: "An operator's word that a service whose stop was never proven does not run on Node: it may start anywhere again. Answered by CommandAnswered."
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ConfirmServiceStopped'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    ConvalesceService:
      name: ConvalesceService
      summary: Start again what was left stopped of a running service as non-critical. Answered by CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ConvalesceService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    DisableService:
      name: DisableService
      summary: Stop the service and keep it off until it is enabled; the only way out of failed. Answered by CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/DisableService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    DrainNode:
      name: DrainNode
      summary: 'Take a node out of use: its services leave it, and nothing is started there until it is undrained, over restarts too. Answered by CommandAnswered. Idempotent.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/DrainNode'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          node: n2
    EnableService:
      name: EnableService
      summary: Start the service, on Node or the best node. Answered by CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/EnableService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    FenceNode:
      name: FenceNode
      summary: "Cut a node off by its fence devices, now: an operator's order, or a service's when a stop failed. Bound to one incarnation. Answered by CommandAnswered as soon as it is accepted or refused; what comes of it is told by FenceAttempted and MembershipChanged. Asked for again while it is under way, it is accepted and changes nothing."
      contentType: application/json
      payload:
        $ref: '#/components/schemas/FenceNode'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          node: n2
          incarnation: 3f2a9c51-1
          reason: started on n2 (best)
    FreezeService:
      name: FreezeService
      summary: 'Leave the service alone, whatever happens, until it is unfrozen: it is neither recovered, moved nor stopped. Answered by CommandAnswered.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/FreezeService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    LockServices:
      name: LockServices
      summary: 'Lock the cluster: nothing is started, recovered or moved until it is unlocked, or until quorum forms anew; stops go on. Answered by CommandAnswered. Idempotent.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/LockServices'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
    MigrateService:
      name: MigrateService
      summary: 'Move a service to Node while it runs: one whose resource can do that and has none below it, such as a vm. Answered by CommandAnswered.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/MigrateService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    RelocateService:
      name: RelocateService
      summary: Move the service to Node or the best other node; if nobody can run it, back to its owner. Answered by CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/RelocateService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    RestartService:
      name: RestartService
      summary: Stop the service and start it on the same node. Answered by CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/RestartService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    SetMaintenance:
      name: SetMaintenance
      summary: 'Switches maintenance of the whole cluster on or off: while it is on, no node stops its services for want of a lease, none is called lost, and nothing is recovered or fenced by itself. Answered by CommandAnswered once every node that is online has confirmed it, with the names of those that are not, or after half a minute with the names of those that did not confirm. Idempotent.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/SetMaintenance'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          isOn: true
    StopService:
      name: StopService
      summary: Stop the service until the next node transition evaluates it again, or until it is enabled. Answered by CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/StopService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
          hold: true
    UndrainNode:
      name: UndrainNode
      summary: Put a drained node into use again. Answered by CommandAnswered. Idempotent.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/UndrainNode'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          node: n2
    UnfreezeService:
      name: UnfreezeService
      summary: Take care of the service again. One whose owner died while it was frozen is started on the best node. Answered by CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/UnfreezeService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    UnlockServices:
      name: UnlockServices
      summary: 'Unlock the cluster: what happened meanwhile is looked at. Answered by CommandAnswered. Idempotent.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/UnlockServices'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
    UnparkService:
      name: UnparkService
      summary: 'Take a service up again that was set aside after an internal error (flag parked): somebody has looked at it. Answered by CommandAnswered. Idempotent.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/UnparkService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    GetCluster:
      name: GetCluster
      summary: Asks for the cluster at a glance. Answered by ClusterView, as GET /api/cluster and quorate status --json.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/GetCluster'
      examples:
      - payload:
          includeControlPlane: true
          view: view in words
    GetHistory:
      name: GetHistory
      summary: Asks for the transitions of one service. Answered by ServiceHistory, or by NotFound for a name that is not configured.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/GetHistory'
      examples:
      - payload:
          service: service:web
          last: 20
          before: 7
    GetService:
      name: GetService
      summary: Asks for one service. Answered by ServiceView, or by NotFound for a name that is not configured.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/GetService'
      examples:
      - payload:
          service: service:web
          view: view in words
    CommandAnswered:
      name: CommandAnswered
      summary: The final answer to a command, published once for each request id and kept for queries.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/CommandAnswered'
      examples:
      - payload:
          requestId: relocate-web-1
          operation: 6f1ed002ab5595859014ebf0951522d9
          service: service:web
          command: command in words
          node: n2
          result: success
          code: 0
          isRefused: false
          owner: n2
          reasons:
          - 'n1: it runs there already'
    ClusterView:
      name: ClusterView
      summary: The cluster at a glance.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ClusterView'
      examples:
      - payload:
          name: name in words
          isQuorate: true
          generation: 7
          votes: 3
          votesNeeded: 3
          isMaintenance: true
          isLocked: true
          configurationVersion: 42
          configurationDigest: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
          nodes:
          - name: n2
            id: 3
            state: online
            votes: 3
            incarnation: 3f2a9c51-1
            since: 2026-01-31T12:00:00+00:00
            isDrained: true
            isHandingOver: true
            onLeaseLoss: maintenance
            problems:
            - check: check in words
              reason: started on n2 (best)
              blocksStarts: true
              movesServices: true
            freshness: fresh
          services:
          - name: service:web
            state: started
            owner: n2
            lastOwner: n2
            epoch: 7
            flags:
            - 'n1: it runs there already'
            restarts: 3
            since: 2026-01-31T12:00:00+00:00
            reason: started on n2 (best)
            freshness: fresh
          warnings:
          - kind: kind in words
            subject: subject in words
            text: <cluster name="alpha" config_version="42">...</cluster>
          freshness: fresh
          confirmedAt: 2026-01-31T12:00:00+00:00
          controlPlane:
            quorumReplicas:
            - name: name in words
              state: state in words
              detail: detail in words
            schedulers:
            - name: name in words
              state: state in words
              detail: detail in words
            database:
              name: name in words
              state: state in words
              detail: detail in words
            brokers:
            - name: name in words
              state: state in words
              detail: detail in words
            failsafe: failsafe in words
            failsafeNodes:
            - n2
    DoctorView:
      name: DoctorView
      summary: Whether a failover would work now.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/DoctorView'
      examples:
      - payload:
          status: status in words
          findings:
          - severity: severity in words
            check: check in words
            node: n2
            service: service:web
            text: <cluster name="alpha" config_version="42">...</cluster>
            remedy: remedy in words
    NotFound:
      name: NotFound
      summary: The answer to a query about something that does not exist, or that cannot be answered now.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/NotFound'
      examples:
      - payload:
          result: success
          code: 0
          reason: started on n2 (best)
    PlacementView:
      name: PlacementView
      summary: 'Why a service is where it is, or runs nowhere: what is stored of it, and what the planner would do with it now.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/PlacementView'
      examples:
      - payload:
          service:
            name: service:web
            state: started
            owner: n2
            lastOwner: n2
            epoch: 7
            flags:
            - 'n1: it runs there already'
            restarts: 3
            since: 2026-01-31T12:00:00+00:00
            reason: started on n2 (best)
            freshness: fresh
          action: action in words
          node: n2
          reason: started on n2 (best)
          nodes:
          - node: n2
            score: score in words
            objection: objection in words
          last:
            at: 2026-01-31T12:00:00+00:00
            action: action in words
            node: n2
            reason: started on n2 (best)
            nodes:
            - node: n2
              score: score in words
              objection: objection in words
          diagnosis:
            failure:
              id: id in words
              service: service:web
              resource: ip:10.0.0.1
              action: action in words
              node: n2
              epoch: 7
              at: 2026-01-31T12:00:00+00:00
              durationMilliseconds: 7
              failures: 3
              exitCode: 3
              summary: summary in words
              stdout:
              - 'n1: it runs there already'
              stderr:
              - 'n1: it runs there already'
              isTruncated: true
            isCurrent: true
            related:
            - id: id in words
              service: service:web
              resource: ip:10.0.0.1
              action: action in words
              node: n2
              epoch: 7
              at: 2026-01-31T12:00:00+00:00
              durationMilliseconds: 7
              failures: 3
              exitCode: 3
              summary: summary in words
              stdout:
              - 'n1: it runs there already'
              stderr:
              - 'n1: it runs there already'
              isTruncated: true
            next: next in words
            nextAt: 2026-01-31T12:00:00+00:00
            remedies:
            - command: command in words
              purpose: purpose in words
    ServiceHistory:
      name: ServiceHistory
      summary: The answer to GetHistory.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ServiceHistory'
      examples:
      - payload:
          service: service:web
          transitions:
          - id: 7
            at: 2026-01-31T12:00:00+00:00
            from: starting
            to: started
            owner: n2
            epoch: 7
            reason: started on n2 (best)
            cause: cause in words
    ServiceLogsView:
      name: ServiceLogsView
      summary: Recent agent output of a service from all nodes.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ServiceLogsView'
      examples:
      - payload:
          service: service:web
          runs:
          - id: id in words
            service: service:web
            resource: ip:10.0.0.1
            action: action in words
            node: n2
            epoch: 7
            at: 2026-01-31T12:00:00+00:00
            durationMilliseconds: 7
            failures: 3
            exitCode: 3
            summary: summary in words
            stdout:
            - 'n1: it runs there already'
            stderr:
            - 'n1: it runs there already'
            isTruncated: true
    ServiceResourcesView:
      name: ServiceResourcesView
      summary: A service with the state of each resource.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ServiceResourcesView'
      examples:
      - payload:
          service:
            name: service:web
            state: started
            owner: n2
            lastOwner: n2
            epoch: 7
            flags:
            - 'n1: it runs there already'
            restarts: 3
            since: 2026-01-31T12:00:00+00:00
            reason: started on n2 (best)
            freshness: fresh
          resources:
          - resource: ip:10.0.0.1
            depth: 3
            state: state in words
            lastCheckAt: 2026-01-31T12:00:00+00:00
            startFailures: 7
            stopFailures: 7
            checkFailures: 7
            lastFailure:
              id: id in words
              service: service:web
              resource: ip:10.0.0.1
              action: action in words
              node: n2
              epoch: 7
              at: 2026-01-31T12:00:00+00:00
              durationMilliseconds: 7
              failures: 3
              exitCode: 3
              summary: summary in words
              stdout:
              - 'n1: it runs there already'
              stderr:
              - 'n1: it runs there already'
              isTruncated: true
          warning: warning in words
    ServiceView:
      name: ServiceView
      summary: 'A service as every interface shows it: CLI, HTTP, SQL and bus (DESIGN 5, "one schema").'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ServiceView'
      examples:
      - payload:
          name: service:web
          state: started
          owner: n2
          lastOwner: n2
          epoch: 7
          flags:
          - 'n1: it runs there already'
          restarts: 3
          since: 2026-01-31T12:00:00+00:00
          reason: started on n2 (best)
          freshness: fresh
    CommandAnsweredEvent:
      name: CommandAnswered
      summary: The final answer to a command, published once for each request id and kept for queries.
      contentType: application/vnd.masstransit+json
      payload:
        type: object
        required:
        - messageType
        - message
        properties:
          messageId:
            type: string
          messageType:
            type: array
            items:
              type: string
          message:
            $ref: '#/components/schemas/CommandAnswered'
      examples:
      - payload:
          messageType:
          - urn:message:Quorate.Contracts.V1:CommandAnswered
          message:
            requestId: relocate-web-1
            operation: 6f1ed002ab5595859014ebf0951522d9
            service: service:web
            command: command in words
            node: n2
            result: success
            code: 0
            isRefused: false
            owner: n2
            reasons:
            - 'n1: it runs there already'
    FenceAttemptedEvent:
      name: FenceAttempted
      summary: A fence agent ended. Published by quorum from the transaction that stored it; kept by the scheduler for queries.
      contentType: application/vnd.masstransit+json
      payload:
        type: object
        required:
        - messageType
        - message
        properties:
          messageId:
            type: string
          messageType:
            type: array
            items:
              type: string
          message:
            $ref: '#/components/schemas/FenceAttempted'
      examples:
      - payload:
          messageType:
          - urn:message:Quorate.Contracts.V1:FenceAttempted
          message:
            node: n2
            incarnation: 3f2a9c51-1
            round: 3
            method: method in words
            device: device in words
            agent: agent in words
            action: action in words
            outcome: outcome in words
            detail: detail in words
            at: 2026-01-31T12:00:00+00:00
            durationMilliseconds: 7
            replica: replica in words
    MembershipChangedEvent:
      name: MembershipChanged
      summary: 'The whole membership, published by quorum with every new generation and again every ttl; a receiver keeps the highest generation it saw. A node appears once, with its newest incarnation: an older incarnation that is not named has ended (rule S5).'
      contentType: application/vnd.masstransit+json
      payload:
        type: object
        required:
        - messageType
        - message
        properties:
          messageId:
            type: string
          messageType:
            type: array
            items:
              type: string
          message:
            $ref: '#/components/schemas/MembershipChanged'
      examples:
      - payload:
          messageType:
          - urn:message:Quorate.Contracts.V1:MembershipChanged
          message:
            generation: 7
            isQuorate: true
            votes: 3
            votesNeeded: 3
            tieBreakerVotes: 3
            isMaintenance: true
            isLocked: true
            configurationVersion: 42
            configurationDigest: 9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08
            databaseCreatedAt: 7
            trace: trace in words
            fenceWarnings:
            - node: n2
              device: device in words
              replica: replica in words
              text: <cluster name="alpha" config_version="42">...</cluster>
            nodes:
            - name: n2
              id: 3
              state: online
              votes: 3
              incarnation: 3f2a9c51-1
              since: 2026-01-31T12:00:00+00:00
              reason: started on n2 (best)
              isDrained: true
              isHandingOver: true
              onLeaseLoss: maintenance
              problems:
              - check: check in words
                reason: started on n2 (best)
                blocksStarts: true
                movesServices: true
    MessageRaisedEvent:
      name: MessageRaised
      summary: A numbered message (contracts/Catalogue) was raised somewhere in the cluster.
      contentType: application/vnd.masstransit+json
      payload:
        type: object
        required:
        - messageType
        - message
        properties:
          messageId:
            type: string
          messageType:
            type: array
            items:
              type: string
          message:
            $ref: '#/components/schemas/MessageRaised'
      examples:
      - payload:
          messageType:
          - urn:message:Quorate.Contracts.V1:MessageRaised
          message:
            number: 33
            text: <cluster name="alpha" config_version="42">...</cluster>
            at: 2026-01-31T12:00:00+00:00
            component: scheduler
            service: service:web
            node: n2
            run:
              id: id in words
              service: service:web
              resource: ip:10.0.0.1
              action: action in words
              node: n2
              epoch: 7
              at: 2026-01-31T12:00:00+00:00
              durationMilliseconds: 7
              failures: 3
              exitCode: 3
              summary: summary in words
              stdout:
              - 'n1: it runs there already'
              stderr:
              - 'n1: it runs there already'
              isTruncated: true
    QuorumDissolvedEvent:
      name: QuorumDissolved
      summary: Votes fell below quorum (#1). Every executor stops all it runs (#69); the distributed state stays as it is. Permission is withdrawn by not renewing leases, so losing this message is safe (rule S1).
      contentType: application/vnd.masstransit+json
      payload:
        type: object
        required:
        - messageType
        - message
        properties:
          messageId:
            type: string
          messageType:
            type: array
            items:
              type: string
          message:
            $ref: '#/components/schemas/QuorumDissolved'
      examples:
      - payload:
          messageType:
          - urn:message:Quorate.Contracts.V1:QuorumDissolved
          message:
            generation: 7
    QuorumFormedEvent:
      name: QuorumFormed
      summary: Enough votes are present again; published by quorum once for the generation in which it became true.
      contentType: application/vnd.masstransit+json
      payload:
        type: object
        required:
        - messageType
        - message
        properties:
          messageId:
            type: string
          messageType:
            type: array
            items:
              type: string
          message:
            $ref: '#/components/schemas/QuorumFormed'
      examples:
      - payload:
          messageType:
          - urn:message:Quorate.Contracts.V1:QuorumFormed
          message:
            generation: 7
    ServiceTransitionedEvent:
      name: ServiceTransitioned
      summary: A service changed state; published from the same transaction that stored it.
      contentType: application/vnd.masstransit+json
      payload:
        type: object
        required:
        - messageType
        - message
        properties:
          messageId:
            type: string
          messageType:
            type: array
            items:
              type: string
          message:
            $ref: '#/components/schemas/ServiceTransitioned'
      examples:
      - payload:
          messageType:
          - urn:message:Quorate.Contracts.V1:ServiceTransitioned
          message:
            service: service:web
            from: starting
            to: started
            owner: n2
            epoch: 7
            reason: started on n2 (best)
            at: 2026-01-31T12:00:00+00:00
  schemas:
    AcceptArbiter:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        era:
          type: integer
          description: The era of the database that went back, as quorate arbiter status shows it.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - era
      description: 'An operator takes a database that went back for the truth: a new era begins (rule S14). Bound to the era that is not trusted: a late copy finds a newer one and changes nothing. Answered by CommandAnswered.'
    AcknowledgeFence:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        incarnation:
          type:
          - string
          - "null"
          minLength: 1
          description: The incarnation meant, as quorate status --json shows it; without it the command is refused (rule S5).
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - node
      description: 'An operator says that a lost node runs nothing any more (power cut, unplugged). Bound to one incarnation: if another one has joined meanwhile it is refused. Answered by CommandAnswered.'
    ApplyConfiguration:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        text:
          type: string
          description: The whole file; its config_version must be above the one in force.
        baseVersion:
          type:
          - integer
          - "null"
          description: The version that was edited. If set, the scheduler sets config_version to the next number, and refuses the command with code -6 if another version is active.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - text
      description: 'Put a new cluster.conf into force: it is checked first, kept under its digest, given to every service of the cluster, and what runs follows it. Answered by CommandAnswered. Idempotent.'
    ConfirmServiceStopped:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: Where it may still have run; any other is refused.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: "An operator's word that a service whose stop was never proven does not run on Node: it may start anywhere again. Answered by CommandAnswered."
    ConvalesceService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: Start again what was left stopped of a running service as non-critical. Answered by CommandAnswered.
    DisableService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: Stop the service and keep it off until it is enabled; the only way out of failed. Answered by CommandAnswered.
    DrainNode:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - node
      description: 'Take a node out of use: its services leave it, and nothing is started there until it is undrained, over restarts too. Answered by CommandAnswered. Idempotent.'
    EnableService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: Start the service, on Node or the best node. Answered by CommandAnswered.
    FenceNode:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        incarnation:
          type:
          - string
          - "null"
          minLength: 1
          description: The incarnation meant; without it the one that is there when the command arrives.
        reason:
          type: string
          description: Why, in words, for the history.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - node
      description: "Cut a node off by its fence devices, now: an operator's order, or a service's when a stop failed. Bound to one incarnation. Answered by CommandAnswered as soon as it is accepted or refused; what comes of it is told by FenceAttempted and MembershipChanged. Asked for again while it is under way, it is accepted and changes nothing."
    FreezeService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: 'Leave the service alone, whatever happens, until it is unfrozen: it is neither recovered, moved nor stopped. Answered by CommandAnswered.'
    LockServices:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      description: 'Lock the cluster: nothing is started, recovered or moved until it is unlocked, or until quorum forms anew; stops go on. Answered by CommandAnswered. Idempotent.'
    MigrateService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: 'Move a service to Node while it runs: one whose resource can do that and has none below it, such as a vm. Answered by CommandAnswered.'
    RelocateService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: Move the service to Node or the best other node; if nobody can run it, back to its owner. Answered by CommandAnswered.
    RestartService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: Stop the service and start it on the same node. Answered by CommandAnswered.
    SetMaintenance:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        isOn:
          type: boolean
          description: True switches it on.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - isOn
      description: 'Switches maintenance of the whole cluster on or off: while it is on, no node stops its services for want of a lease, none is called lost, and nothing is recovered or fenced by itself. Answered by CommandAnswered once every node that is online has confirmed it, with the names of those that are not, or after half a minute with the names of those that did not confirm. Idempotent.'
    StopService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        hold:
          type:
          - boolean
          - "null"
          description: True to keep it stopped whatever nodes come and go, until it is enabled.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: Stop the service until the next node transition evaluates it again, or until it is enabled. Answered by CommandAnswered.
    UndrainNode:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - node
      description: Put a drained node into use again. Answered by CommandAnswered. Idempotent.
    UnfreezeService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: Take care of the service again. One whose owner died while it was frozen is started on the best node. Answered by CommandAnswered.
    UnlockServices:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      description: 'Unlock the cluster: what happened meanwhile is looked at. Answered by CommandAnswered. Idempotent.'
    UnparkService:
      type: object
      properties:
        requestId:
          type: string
          description: Chosen by the sender, 1 to 200 characters; the same id is the same command and gets the same answer.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: A command that was not taken by then is refused and changes nothing; null waits as long as it must. UTC or with offset.
        service:
          type: string
          minLength: 1
          description: The service meant; a name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node meant, where the command takes one; null lets the planner choose.
        contractVersion:
          const: 1
          description: The version of the contracts; another one is refused (#38). May be left out.
      required:
      - requestId
      - service
      description: 'Take a service up again that was set aside after an internal error (flag parked): somebody has looked at it. Answered by CommandAnswered. Idempotent.'
    GetCluster:
      type: object
      properties:
        includeControlPlane:
          type:
          - boolean
          - "null"
          description: 'True requests the response of GET /api/status: with the control plane, and also without the database.'
        view:
          type:
          - string
          - "null"
          description: doctor selects DoctorView as the response, which can take 30 s.
      description: Asks for the cluster at a glance. Answered by ClusterView, as GET /api/cluster and quorate status --json.
    GetHistory:
      type: object
      properties:
        service:
          type: string
          minLength: 1
          description: A name without ':' means service:NAME.
        last:
          type:
          - integer
          - "null"
          description: How many of the newest, 1 to 1000; what is above or below is taken as the nearest of these.
        before:
          type:
          - integer
          - "null"
          description: 'The id of a transition: those before it are given, to go back page by page. Null begins with the newest.'
      required:
      - service
      description: Asks for the transitions of one service. Answered by ServiceHistory, or by NotFound for a name that is not configured.
    GetService:
      type: object
      properties:
        service:
          type: string
          minLength: 1
          description: A name without ':' means service:NAME.
        view:
          type:
          - string
          - "null"
          description: 'Selects another response: why, resources or logs, as the HTTP routes of these names.'
      required:
      - service
      description: Asks for one service. Answered by ServiceView, or by NotFound for a name that is not configured.
    CommandAnswered:
      type: object
      properties:
        requestId:
          type: string
        operation:
          type: string
          description: The operation's id in the history.
        service:
          type:
          - string
          - "null"
          minLength: 1
        command:
          type:
          - string
          - "null"
          description: An order about a node or the whole cluster by its OrderName; null for any other command.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node that such an order is about; null for one about the cluster.
        result:
          enum:
          - success
          - warning
          - permission
          - relocated
          - exclusive
          - domain
          - fencePending
          - noNode
          - frozen
          - alreadyRunning
          - quorum
          - invalid
          - depend
          - again
          - deadlock
          - noService
          - abort
          - fail
        code:
          type: integer
          description: 'The number of Result: 0, or negative as the original had it.'
        isRefused:
          type: boolean
          description: True when nothing was tried, because the state of the service or of the cluster forbids it.
        owner:
          type:
          - string
          - "null"
          minLength: 1
          description: Where the service runs now.
        reasons:
          type: array
          items:
            type: string
          description: Every reason, per node where nodes were tried.
      required:
      - requestId
      - operation
      - result
      - code
      description: The final answer to a command, published once for each request id and kept for queries.
    ClusterView:
      type: object
      properties:
        name:
          type: string
        isQuorate:
          type: boolean
        generation:
          type: integer
        votes:
          type: integer
        votesNeeded:
          type: integer
        isMaintenance:
          type: boolean
          description: "True while an operator works on the cluster: nothing is recovered, moved or fenced but on an operator's order."
        isLocked:
          type: boolean
          description: True while an operator keeps the cluster from starting anything.
        configurationVersion:
          type: integer
        configurationDigest:
          type: string
        nodes:
          type: array
          items:
            type: object
            properties:
              name:
                type: string
                minLength: 1
              id:
                type: integer
              state:
                enum:
                - absent
                - online
                - lost
                - fenced
                - left
              votes:
                type: integer
              incarnation:
                type:
                - string
                - "null"
                minLength: 1
              since:
                type: string
                format: date-time
              isDrained:
                type: boolean
                description: 'True while services are kept from it: an operator drained it, or it hands over what it runs.'
              isHandingOver:
                type: boolean
                description: True while it was told to stop and has not left yet; it is drained then.
              onLeaseLoss:
                enum:
                - stop
                - keep
                - maintenance
                description: What its guard does when its lease runs out, as confirmed by the node.
              problems:
                type: array
                items:
                  type: object
                  properties:
                    check:
                      type: string
                      description: Names the check, such as state-disk, heuristics or unfence. Unique per node.
                    reason:
                      type: string
                      description: What failed, for an operator.
                    blocksStarts:
                      type: boolean
                      description: True if no service may start on the node. If false, the node takes only services that no healthy node can take.
                    movesServices:
                      type: boolean
                      description: True if running services move to healthy nodes. A service that no other node can take keeps running.
                  required:
                  - check
                  - reason
                  description: A failed health check of a node. The node reports it in every heartbeat until the check passes again.
                description: The node's failed health checks.
              freshness:
                enum:
                - unknown
                - stale
                - fresh
                - 
                description: Whether a quorum replica confirms this state; null from an older scheduler.
            required:
            - name
            - id
            - state
            - votes
            - since
            description: A node as every interface shows it (DESIGN 5, "one schema").
        services:
          type: array
          items:
            type: object
            properties:
              name:
                type: string
                minLength: 1
              state:
                enum:
                - uninitialized
                - stopped
                - starting
                - started
                - stopping
                - recoverable
                - recovering
                - failed
                - disabled
                - migrating
              owner:
                type:
                - string
                - "null"
                minLength: 1
              lastOwner:
                type:
                - string
                - "null"
                minLength: 1
              epoch:
                type: integer
              flags:
                type: array
                items:
                  type: string
                description: frozen, partial, held.
              restarts:
                type: integer
              since:
                type: string
                format: date-time
              reason:
                type: string
              freshness:
                enum:
                - unknown
                - stale
                - fresh
                - 
                description: Whether a quorum replica confirms this state; null from an older scheduler.
            required:
            - name
            - state
            - epoch
            - flags
            - restarts
            - since
            - reason
            description: 'A service as every interface shows it: CLI, HTTP, SQL and bus (DESIGN 5, "one schema").'
        warnings:
          type:
          - array
          - "null"
          items:
            type: object
            properties:
              kind:
                type: string
                description: A stable identifier for programs, such as state-disk.
              subject:
                type:
                - string
                - "null"
                description: The node, service or device concerned; null for the whole cluster.
              text:
                type: string
                description: The complete message, including the subject.
            required:
            - kind
            - text
            description: A current condition that needs an operator's attention. It disappears when its cause is fixed.
          description: Current conditions that need an operator's attention; omitted if there are none.
        freshness:
          enum:
          - unknown
          - stale
          - fresh
          - 
          description: Whether a quorum replica confirms this state; null from an older scheduler.
        confirmedAt:
          type:
          - string
          - "null"
          format: date-time
          description: When a quorum replica last confirmed the state, by the database server's clock; null if none has.
        controlPlane:
          type:
          - object
          - "null"
          properties:
            quorumReplicas:
              type: array
              items:
                type: object
                properties:
                  name:
                    type: string
                    description: The replica's name, the broker's host and port, or the database engine.
                  state:
                    type: string
                    description: up, degraded, unreachable or unknown.
                  detail:
                    type:
                    - string
                    - "null"
                    description: An explanation for people; may be null.
                required:
                - name
                - state
                description: A replica or server of the control plane.
              description: The quorum replicas that reported in the last hour.
            schedulers:
              type: array
              items:
                $ref: '#/components/schemas/ClusterView/properties/controlPlane/properties/quorumReplicas/items'
                description: A replica or server of the control plane.
              description: The responding scheduler, and those that stored a confirmation in the last hour.
            database:
              type: object
              properties:
                name:
                  type: string
                  description: The replica's name, the broker's host and port, or the database engine.
                state:
                  type: string
                  description: up, degraded, unreachable or unknown.
                detail:
                  type:
                  - string
                  - "null"
                  description: An explanation for people; may be null.
              required:
              - name
              - state
              description: The cluster database.
            brokers:
              type: array
              items:
                $ref: '#/components/schemas/ClusterView/properties/controlPlane/properties/quorumReplicas/items'
                description: A replica or server of the control plane.
              description: The configured brokers.
            failsafe:
              type: string
              description: active, inactive or unknown.
            failsafeNodes:
              type: array
              description: The nodes whose leases a majority of quorum replicas is extending.
          required:
          - quorumReplicas
          - schedulers
          - database
          - brokers
          - failsafe
          - failsafeNodes
          description: Replicas, database and brokers; only for GET /api/status and includeControlPlane.
      required:
      - name
      - isQuorate
      - generation
      - votes
      - votesNeeded
      - configurationVersion
      - configurationDigest
      - nodes
      - services
      description: The cluster at a glance.
    DoctorView:
      type: object
      properties:
        status:
          type: string
          description: 'The worst severity among the findings: ok, warning or critical.'
        findings:
          type: array
          items:
            type: object
            properties:
              severity:
                type: string
                description: critical, warning, note or ok.
              check:
                type: string
                description: cluster, service, installation, fencing or node-loss.
              node:
                type:
                - string
                - "null"
                minLength: 1
              service:
                type:
                - string
                - "null"
                minLength: 1
              text:
                type: string
              remedy:
                type:
                - string
                - "null"
                description: Null if no action is needed, or if Text includes the remedy.
            required:
            - severity
            - check
            - text
            description: One result of quorate doctor.
          description: The most severe first.
      required:
      - status
      - findings
      description: Whether a failover would work now.
    NotFound:
      type: object
      properties:
        result:
          enum:
          - success
          - warning
          - permission
          - relocated
          - exclusive
          - domain
          - fencePending
          - noNode
          - frozen
          - alreadyRunning
          - quorum
          - invalid
          - depend
          - again
          - deadlock
          - noService
          - abort
          - fail
          description: 'noService; again when the database is away: ask again; fail for a defect of ours.'
        code:
          type: integer
          description: The number of Result.
        reason:
          type: string
          description: What is not there, and what to do.
      required:
      - result
      - code
      - reason
      description: The answer to a query about something that does not exist, or that cannot be answered now.
    PlacementView:
      type: object
      properties:
        service:
          type: object
          properties:
            name:
              type: string
              minLength: 1
            state:
              enum:
              - uninitialized
              - stopped
              - starting
              - started
              - stopping
              - recoverable
              - recovering
              - failed
              - disabled
              - migrating
            owner:
              type:
              - string
              - "null"
              minLength: 1
            lastOwner:
              type:
              - string
              - "null"
              minLength: 1
            epoch:
              type: integer
            flags:
              type: array
              items:
                type: string
              description: frozen, partial, held.
            restarts:
              type: integer
            since:
              type: string
              format: date-time
            reason:
              type: string
            freshness:
              enum:
              - unknown
              - stale
              - fresh
              - 
              description: Whether a quorum replica confirms this state; null from an older scheduler.
          required:
          - name
          - state
          - epoch
          - flags
          - restarts
          - since
          - reason
        action:
          type: string
          description: 'What the planner wants: leavealone start takeover relocate migrate stay stop condstop condstart replace release markremoved awaitfencing markdisabled giveup; none for a service that is not planned.'
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: 'Where it would run: the target, or the owner of one that stays; null for nowhere.'
        reason:
          type: string
          description: Why, in a sentence.
        nodes:
          type: array
          items:
            type: object
            properties:
              node:
                type: string
                minLength: 1
              score:
                type: string
                description: 'best better good by its failover domain, or illegal: it must not run there now.'
              objection:
                type:
                - string
                - "null"
                description: Why it cannot take the service; null when it can.
            required:
            - node
            - score
            description: One node as the planner sees it for one service.
          description: Every configured node, in the configured order.
        last:
          type:
          - object
          - "null"
          properties:
            at:
              type: string
              format: date-time
            action:
              type: string
              description: start takeover relocate migrate, or giveup when no node could take it.
            node:
              type:
              - string
              - "null"
              minLength: 1
              description: The node that was chosen; null for none.
            reason:
              type: string
              description: Why, in a sentence.
            nodes:
              type: array
              items:
                $ref: '#/components/schemas/PlacementView/properties/nodes/items'
                description: One node as the planner sees it for one service.
              description: Every node configured then, in the configured order.
          required:
          - at
          - action
          - reason
          - nodes
          description: The last time it was decided where it should run; null for a service that was never placed.
        diagnosis:
          type:
          - object
          - "null"
          properties:
            failure:
              type:
              - object
              - "null"
              properties:
                id:
                  type: string
                  description: Identifies the run, so that a duplicate report is stored once.
                service:
                  type: string
                  minLength: 1
                resource:
                  type: string
                  description: As type:name.
                action:
                  type: string
                  description: start, stop, status (also for OCF's monitor), or another action of the agent.
                node:
                  type: string
                  minLength: 1
                epoch:
                  type: integer
                  description: The epoch of the node's latest operation on the service.
                at:
                  type: string
                  format: date-time
                  description: When the action ended, by the node's clock.
                durationMilliseconds:
                  type: integer
                failures:
                  type: integer
                  description: 0 for a success and 1 for a failure; more if the report covers repetitions of a failed check.
                exitCode:
                  type:
                  - integer
                  - "null"
                  description: Null if the agent did not exit by itself, or if the failure is a stop that could not be verified.
                summary:
                  type: string
                  description: The result in one line, such as start of script:app returned 1 (generic error).
                stdout:
                  type: array
                  items:
                    type: string
                  description: The last lines of standard output.
                stderr:
                  type: array
                  items:
                    type: string
                  description: The last lines of standard error.
                isTruncated:
                  type: boolean
                  description: True if earlier lines were omitted.
              required:
              - id
              - service
              - resource
              - action
              - node
              - epoch
              - at
              - failures
              - summary
              - stdout
              - stderr
              description: The most relevant recent failure; null if none is stored.
            isCurrent:
              type: boolean
              description: True if the service has not recovered from Failure.
            related:
              type: array
              items:
                type: object
                properties:
                  id:
                    type: string
                    description: Identifies the run, so that a duplicate report is stored once.
                  service:
                    type: string
                    minLength: 1
                  resource:
                    type: string
                    description: As type:name.
                  action:
                    type: string
                    description: start, stop, status (also for OCF's monitor), or another action of the agent.
                  node:
                    type: string
                    minLength: 1
                  epoch:
                    type: integer
                    description: The epoch of the node's latest operation on the service.
                  at:
                    type: string
                    format: date-time
                    description: When the action ended, by the node's clock.
                  durationMilliseconds:
                    type: integer
                  failures:
                    type: integer
                    description: 0 for a success and 1 for a failure; more if the report covers repetitions of a failed check.
                  exitCode:
                    type:
                    - integer
                    - "null"
                    description: Null if the agent did not exit by itself, or if the failure is a stop that could not be verified.
                  summary:
                    type: string
                    description: The result in one line, such as start of script:app returned 1 (generic error).
                  stdout:
                    $ref: '#/components/schemas/PlacementView/properties/diagnosis/properties/failure/properties/stdout'
                    description: The last lines of standard output.
                  stderr:
                    $ref: '#/components/schemas/PlacementView/properties/diagnosis/properties/failure/properties/stderr'
                    description: The last lines of standard error.
                  isTruncated:
                    type: boolean
                    description: True if earlier lines were omitted.
                required:
                - id
                - service
                - resource
                - action
                - node
                - epoch
                - at
                - failures
                - summary
                - stdout
                - stderr
                description: One action of a resource agent. The node has masked secrets and removed control characters from the output.
              description: 'Other failures of the same incident: the latest for each node, resource and action.'
            next:
              type: string
              description: What the cluster does next, as a sentence.
            nextAt:
              type:
              - string
              - "null"
              format: date-time
              description: The earliest time of that step; null if it is not scheduled.
            remedies:
              type: array
              items:
                type: object
                properties:
                  command:
                    type: string
                    description: Quoted for a POSIX shell.
                  purpose:
                    type: string
                required:
                - command
                - purpose
                description: A suggested command.
              description: Commands that help, the most useful first.
          required:
          - related
          - next
          - remedies
          description: The root cause and the next step; null from an older scheduler.
      required:
      - service
      - action
      - reason
      - nodes
      description: 'Why a service is where it is, or runs nowhere: what is stored of it, and what the planner would do with it now.'
    ServiceHistory:
      type: object
      properties:
        service:
          type: string
          minLength: 1
        transitions:
          type: array
          items:
            type: object
            properties:
              id:
                type: integer
              at:
                type: string
                format: date-time
              from:
                enum:
                - uninitialized
                - stopped
                - starting
                - started
                - stopping
                - recoverable
                - recovering
                - failed
                - disabled
                - migrating
              to:
                enum:
                - uninitialized
                - stopped
                - starting
                - started
                - stopping
                - recoverable
                - recovering
                - failed
                - disabled
                - migrating
              owner:
                type:
                - string
                - "null"
                minLength: 1
              epoch:
                type: integer
              reason:
                type: string
              cause:
                type: string
                description: 'Who asked: a request id, or the event that led to it.'
            required:
            - id
            - at
            - from
            - to
            - epoch
            - reason
            - cause
            description: "One line of a service's history: who, when, from, to, why, which epoch."
          description: Oldest first.
      required:
      - service
      - transitions
      description: The answer to GetHistory.
    ServiceLogsView:
      type: object
      properties:
        service:
          type: string
          minLength: 1
        runs:
          type: array
          items:
            type: object
            properties:
              id:
                type: string
                description: Identifies the run, so that a duplicate report is stored once.
              service:
                type: string
                minLength: 1
              resource:
                type: string
                description: As type:name.
              action:
                type: string
                description: start, stop, status (also for OCF's monitor), or another action of the agent.
              node:
                type: string
                minLength: 1
              epoch:
                type: integer
                description: The epoch of the node's latest operation on the service.
              at:
                type: string
                format: date-time
                description: When the action ended, by the node's clock.
              durationMilliseconds:
                type: integer
              failures:
                type: integer
                description: 0 for a success and 1 for a failure; more if the report covers repetitions of a failed check.
              exitCode:
                type:
                - integer
                - "null"
                description: Null if the agent did not exit by itself, or if the failure is a stop that could not be verified.
              summary:
                type: string
                description: The result in one line, such as start of script:app returned 1 (generic error).
              stdout:
                type: array
                items:
                  type: string
                description: The last lines of standard output.
              stderr:
                type: array
                items:
                  type: string
                description: The last lines of standard error.
              isTruncated:
                type: boolean
                description: True if earlier lines were omitted.
            required:
            - id
            - service
            - resource
            - action
            - node
            - epoch
            - at
            - failures
            - summary
            - stdout
            - stderr
            description: One action of a resource agent. The node has masked secrets and removed control characters from the output.
          description: Oldest first.
      required:
      - service
      - runs
      description: Recent agent output of a service from all nodes.
    ServiceResourcesView:
      type: object
      properties:
        service:
          type: object
          properties:
            name:
              type: string
              minLength: 1
            state:
              enum:
              - uninitialized
              - stopped
              - starting
              - started
              - stopping
              - recoverable
              - recovering
              - failed
              - disabled
              - migrating
            owner:
              type:
              - string
              - "null"
              minLength: 1
            lastOwner:
              type:
              - string
              - "null"
              minLength: 1
            epoch:
              type: integer
            flags:
              type: array
              items:
                type: string
              description: frozen, partial, held.
            restarts:
              type: integer
            since:
              type: string
              format: date-time
            reason:
              type: string
            freshness:
              enum:
              - unknown
              - stale
              - fresh
              - 
              description: Whether a quorum replica confirms this state; null from an older scheduler.
          required:
          - name
          - state
          - epoch
          - flags
          - restarts
          - since
          - reason
        resources:
          type: array
          items:
            type: object
            properties:
              resource:
                type: string
                description: As type:name.
              depth:
                type: integer
                description: 0 for the root. The parent is the nearest preceding resource with a smaller depth.
              state:
                type: string
                description: A value of State, unknown, or group if the resource has no agent.
              lastCheckAt:
                type:
                - string
                - "null"
                format: date-time
                description: When the owner last checked the resource.
              startFailures:
                type: integer
                description: The total on all nodes, as are the other counts. Includes migrations and reloads.
              stopFailures:
                type: integer
              checkFailures:
                type: integer
              lastFailure:
                type:
                - object
                - "null"
                properties:
                  id:
                    type: string
                    description: Identifies the run, so that a duplicate report is stored once.
                  service:
                    type: string
                    minLength: 1
                  resource:
                    type: string
                    description: As type:name.
                  action:
                    type: string
                    description: start, stop, status (also for OCF's monitor), or another action of the agent.
                  node:
                    type: string
                    minLength: 1
                  epoch:
                    type: integer
                    description: The epoch of the node's latest operation on the service.
                  at:
                    type: string
                    format: date-time
                    description: When the action ended, by the node's clock.
                  durationMilliseconds:
                    type: integer
                  failures:
                    type: integer
                    description: 0 for a success and 1 for a failure; more if the report covers repetitions of a failed check.
                  exitCode:
                    type:
                    - integer
                    - "null"
                    description: Null if the agent did not exit by itself, or if the failure is a stop that could not be verified.
                  summary:
                    type: string
                    description: The result in one line, such as start of script:app returned 1 (generic error).
                  stdout:
                    type: array
                    items:
                      type: string
                    description: The last lines of standard output.
                  stderr:
                    type: array
                    items:
                      type: string
                    description: The last lines of standard error.
                  isTruncated:
                    type: boolean
                    description: True if earlier lines were omitted.
                required:
                - id
                - service
                - resource
                - action
                - node
                - epoch
                - at
                - failures
                - summary
                - stdout
                - stderr
            required:
            - resource
            - depth
            - state
            - startFailures
            - stopFailures
            - checkFailures
            description: One resource in the tree of a service.
          description: The tree, depth first, in start order.
        warning:
          type:
          - string
          - "null"
          description: Why the states are unknown; null if they are known.
      required:
      - service
      - resources
      description: A service with the state of each resource.
    ServiceView:
      type: object
      properties:
        name:
          type: string
          minLength: 1
        state:
          enum:
          - uninitialized
          - stopped
          - starting
          - started
          - stopping
          - recoverable
          - recovering
          - failed
          - disabled
          - migrating
        owner:
          type:
          - string
          - "null"
          minLength: 1
        lastOwner:
          type:
          - string
          - "null"
          minLength: 1
        epoch:
          type: integer
        flags:
          type: array
          items:
            type: string
          description: frozen, partial, held.
        restarts:
          type: integer
        since:
          type: string
          format: date-time
        reason:
          type: string
        freshness:
          enum:
          - unknown
          - stale
          - fresh
          - 
          description: Whether a quorum replica confirms this state; null from an older scheduler.
      required:
      - name
      - state
      - epoch
      - flags
      - restarts
      - since
      - reason
      description: 'A service as every interface shows it: CLI, HTTP, SQL and bus (DESIGN 5, "one schema").'
    FenceAttempted:
      type: object
      properties:
        node:
          type: string
          minLength: 1
        incarnation:
          type: string
          minLength: 1
        round:
          type: integer
          description: How often all methods have been gone through, this time included; from 1.
        method:
          type: string
          description: method/@name.
        device:
          type: string
          description: fencedevice/@name.
        agent:
          type: string
          description: The program, such as fence_ipmilan.
        action:
          type: string
          description: off, status or on.
        outcome:
          type: string
          description: done isOff isOn failed timedOut unstartable.
        detail:
          type: string
          description: The agent's last words, or why it could not run; without passwords; may be empty.
        at:
          type: string
          format: date-time
          description: When it began, by the clock of the replica that ran it.
        durationMilliseconds:
          type: integer
        replica:
          type: string
          description: The quorum replica that ran it.
      required:
      - node
      - incarnation
      - round
      - method
      - device
      - agent
      - action
      - outcome
      - detail
      - at
      - durationMilliseconds
      - replica
      description: A fence agent ended. Published by quorum from the transaction that stored it; kept by the scheduler for queries.
    MembershipChanged:
      type: object
      properties:
        generation:
          type: integer
        isQuorate:
          type: boolean
        votes:
          type: integer
        votesNeeded:
          type: integer
        tieBreakerVotes:
          type:
          - integer
          - "null"
          description: The part of Votes that comes from quorumd; null while no tie-breaker is in use.
        isMaintenance:
          type: boolean
          description: "True while an operator works on the cluster: nothing is recovered, moved or fenced but on an operator's order."
        isLocked:
          type: boolean
          description: True while an operator keeps the cluster from starting anything.
        configurationVersion:
          type: integer
          description: The configuration by which votes and nodes are counted here; 0 from a replica that does not say. Schedulers tell quorum of a newer one until it has it.
        configurationDigest:
          type: string
          description: Its digest; empty where that is not said.
        databaseCreatedAt:
          type: integer
          description: 'When the database that counts the generations got its first table, in unix milliseconds; 0 from a version that does not say. A scheduler takes no generation of another database: an earlier cluster left it at the broker.'
        trace:
          type:
          - string
          - "null"
          description: The W3C traceparent of what led to this generation, the loss of a node for one; null when nobody records it. It is here beside the message's own, since whoever heard of a generation when it was said again goes on from its cause all the same.
        fenceWarnings:
          type:
          - array
          - "null"
          items:
            type: object
            properties:
              node:
                type: string
                minLength: 1
                description: The node that the device fences.
              device:
                type: string
                description: fencedevice/@name.
              replica:
                type: string
                description: The quorum replica that ran the check.
              text:
                type: string
                description: The problem, its effect and the remedy. Contains no secrets.
            required:
            - node
            - device
            - replica
            - text
            description: A finding of the periodic check of a fence device, in MembershipChanged.
          description: The findings of the periodic fence device checks; null if there are none.
        nodes:
          type: array
          items:
            type: object
            properties:
              name:
                type: string
                minLength: 1
              id:
                type: integer
                description: clusternode/@nodeid, from 1; 0 where the configuration gives none.
              state:
                enum:
                - absent
                - online
                - lost
                - fenced
                - left
              votes:
                type: integer
              incarnation:
                type:
                - string
                - "null"
                minLength: 1
                description: Null exactly while the node is absent.
              since:
                type: string
                format: date-time
              reason:
                type: string
                description: Why it is in this state, in words.
              isDrained:
                type: boolean
                description: 'True while services are kept from it: an operator drained it, or it hands over what it runs.'
              isHandingOver:
                type: boolean
                description: True while it was told to stop and has not left yet; it is drained then.
              onLeaseLoss:
                enum:
                - stop
                - keep
                - maintenance
                description: What its guard does when its lease runs out, as confirmed by the node.
              problems:
                type:
                - array
                - "null"
                items:
                  type: object
                  properties:
                    check:
                      type: string
                      description: Names the check, such as state-disk, heuristics or unfence. Unique per node.
                    reason:
                      type: string
                      description: What failed, for an operator.
                    blocksStarts:
                      type: boolean
                      description: True if no service may start on the node. If false, the node takes only services that no healthy node can take.
                    movesServices:
                      type: boolean
                      description: True if running services move to healthy nodes. A service that no other node can take keeps running.
                  required:
                  - check
                  - reason
                  description: A failed health check of a node. The node reports it in every heartbeat until the check passes again.
                description: The node's failed health checks; null if there are none.
            required:
            - name
            - id
            - state
            - votes
            - since
            description: One node in MembershipChanged.
          description: Every configured node, by name.
      required:
      - generation
      - isQuorate
      - votes
      - votesNeeded
      - nodes
      description: 'The whole membership, published by quorum with every new generation and again every ttl; a receiver keeps the highest generation it saw. A node appears once, with its newest incarnation: an older incarnation that is not named has ended (rule S5).'
    MessageRaised:
      type: object
      properties:
        number:
          type: integer
        text:
          type: string
          description: The filled template, as logged.
        at:
          type: string
          format: date-time
        component:
          type: string
          description: 'The component that raised it: quorum scheduler executor rmtab cli.'
        service:
          type:
          - string
          - "null"
          minLength: 1
        node:
          type:
          - string
          - "null"
          minLength: 1
        run:
          type:
          - object
          - "null"
          properties:
            id:
              type: string
              description: Identifies the run, so that a duplicate report is stored once.
            service:
              type: string
              minLength: 1
            resource:
              type: string
              description: As type:name.
            action:
              type: string
              description: start, stop, status (also for OCF's monitor), or another action of the agent.
            node:
              type: string
              minLength: 1
            epoch:
              type: integer
              description: The epoch of the node's latest operation on the service.
            at:
              type: string
              format: date-time
              description: When the action ended, by the node's clock.
            durationMilliseconds:
              type: integer
            failures:
              type: integer
              description: 0 for a success and 1 for a failure; more if the report covers repetitions of a failed check.
            exitCode:
              type:
              - integer
              - "null"
              description: Null if the agent did not exit by itself, or if the failure is a stop that could not be verified.
            summary:
              type: string
              description: The result in one line, such as start of script:app returned 1 (generic error).
            stdout:
              type: array
              items:
                type: string
              description: The last lines of standard output.
            stderr:
              type: array
              items:
                type: string
              description: The last lines of standard error.
            isTruncated:
              type: boolean
              description: True if earlier lines were omitted.
          required:
          - id
          - service
          - resource
          - action
          - node
          - epoch
          - at
          - failures
          - summary
          - stdout
          - stderr
          description: The failed action with its output, in message 1352.
      required:
      - number
      - text
      - at
      - component
      description: A numbered message (contracts/Catalogue) was raised somewhere in the cluster.
    QuorumDissolved:
      type: object
      properties:
        generation:
          type: integer
      required:
      - generation
      description: Votes fell below quorum (#1). Every executor stops all it runs (#69); the distributed state stays as it is. Permission is withdrawn by not renewing leases, so losing this message is safe (rule S1).
    QuorumFormed:
      type: object
      properties:
        generation:
          type: integer
      required:
      - generation
      description: Enough votes are present again; published by quorum once for the generation in which it became true.
    ServiceTransitioned:
      type: object
      properties:
        service:
          type: string
          minLength: 1
        from:
          enum:
          - uninitialized
          - stopped
          - starting
          - started
          - stopping
          - recoverable
          - recovering
          - failed
          - disabled
          - migrating
        to:
          enum:
          - uninitialized
          - stopped
          - starting
          - started
          - stopping
          - recoverable
          - recovering
          - failed
          - disabled
          - migrating
        owner:
          type:
          - string
          - "null"
          minLength: 1
        epoch:
          type: integer
        reason:
          type: string
        at:
          type: string
          format: date-time
      required:
      - service
      - from
      - to
      - epoch
      - reason
      - at
      description: A service changed state; published from the same transaction that stored it.
