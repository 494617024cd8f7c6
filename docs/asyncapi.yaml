# Generated from the contracts by the test When_the_bus_is_documented; not written by hand.
asyncapi: 3.0.0
info:
  title: Quorate
  version: 1.0.0
  description: "Publish a command or query as plain JSON to the exchange of the same name (after the cluster's bus prefix, if any), with any routing key. Set reply_to to your own queue or amq.rabbitmq.reply-to. The response is plain JSON with your correlation_id; its AMQP type is the name of the message. correlation_id and message_id are optional. A command is idempotent by requestId: a duplicate only gets the same response. expiresAt and AMQP expiration are honored. Unknown fields are ignored. An invalid message gets an error response, raises #37, #38 or #39, and is kept in the error queue. Events use MassTransit's envelope: read the message field. Declare your queue and bindings on every connection: after a power failure, a broker can lose its most recent declarations."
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
  BanService:
    address: BanService
    messages:
      BanService:
        $ref: '#/components/messages/BanService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: BanService
          type: fanout
          durable: true
          autoDelete: false
        bindingVersion: 0.3.0
  CancelRoll:
    address: CancelRoll
    messages:
      CancelRoll:
        $ref: '#/components/messages/CancelRoll'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: CancelRoll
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
  ResumeRoll:
    address: ResumeRoll
    messages:
      ResumeRoll:
        $ref: '#/components/messages/ResumeRoll'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: ResumeRoll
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
  StartRoll:
    address: StartRoll
    messages:
      StartRoll:
        $ref: '#/components/messages/StartRoll'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: StartRoll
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
  UnbanService:
    address: UnbanService
    messages:
      UnbanService:
        $ref: '#/components/messages/UnbanService'
    bindings:
      amqp:
        is: routingKey
        exchange:
          name: UnbanService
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
    summary: Accept a database that lost committed data, and begin a new era. The command names the untrusted era, so a late duplicate has no effect. The response is CommandAnswered.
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
    summary: 'Confirm that a lost node is powered off. Check first: if it is still running, shared data can be corrupted. Refused if another incarnation of the node has joined. The response is CommandAnswered.'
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
    summary: Validate, store and activate a new cluster.conf, and reconfigure the running services. Idempotent. The response is CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  BanService:
    action: receive
    channel:
      $ref: '#/channels/BanService'
    summary: Keep the service off a node, also in a failover. If it runs there, it moves. The response is CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  CancelRoll:
    action: receive
    channel:
      $ref: '#/channels/CancelRoll'
    summary: End a roll. Its current node stays drained, and a running command continues. The response is CommandAnswered.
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
    summary: 'Confirm that a service with an unverified stop is not running on Node, so that it may start on any node. Check first: if it is still running, shared data can be corrupted. The response is CommandAnswered.'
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
    summary: Restart the failed non-critical resources of a running service, like clusvcadm -c. The response is CommandAnswered.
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
    summary: Stop the service until it is enabled, like clusvcadm -d. Also clears the failed state. The response is CommandAnswered.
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
    summary: Move all services off a node, and start none there until it is undrained. Persists across restarts. Idempotent. The response is CommandAnswered.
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
    summary: Start the service on Node or on the best node, like clusvcadm -e. The response is CommandAnswered.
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
    summary: Fence one incarnation of a node with its fence devices. Sent by an operator, or by the scheduler after a failed stop. CommandAnswered reports whether the command was accepted; FenceAttempted and MembershipChanged report the outcome. Repeating the command while fencing is in progress has no effect.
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
    summary: Suspend recovery, relocation and stopping of the service until it is unfrozen, like clusvcadm -Z. The response is CommandAnswered.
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
    summary: Lock the cluster, like clusvcadm -l. Services can stop, but are not started, recovered or moved until the cluster is unlocked or quorum forms again. Idempotent. The response is CommandAnswered.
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
    summary: Live-migrate a service to Node, like clusvcadm -M. Requires a resource that supports migration and has no children, such as a vm. The response is CommandAnswered.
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
    summary: Move the service to Node or the best other node, like clusvcadm -r. If no other node can start it, the service returns to its owner. The response is CommandAnswered.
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
    summary: Stop the service and start it on the same node, like clusvcadm -R. The response is CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  ResumeRoll:
    action: receive
    channel:
      $ref: '#/channels/ResumeRoll'
    summary: Continue a paused roll. A command that has failed is not repeated. The response is CommandAnswered.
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
    summary: Turn maintenance mode on or off. In maintenance mode, services keep running without a lease, and failure detection, automatic recovery and automatic fencing are suspended. CommandAnswered is sent when all online nodes have confirmed, and lists the offline nodes; otherwise it is sent after 30 s and lists the nodes that did not confirm. Idempotent.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  StartRoll:
    action: receive
    channel:
      $ref: '#/channels/StartRoll'
    summary: 'Take each node in turn: drain it, run a command, reboot it, wait for it, and bring its services back. The response, CommandAnswered, says whether the roll has begun. GetCluster with the view roll shows its progress.'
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
    summary: Stop the service until a node joins or leaves, or until it is enabled, like clusvcadm -s. The response is CommandAnswered.
    reply:
      address:
        location: $message.header#/replyTo
      channel:
        $ref: '#/channels/answers'
      messages:
      - $ref: '#/channels/answers/messages/CommandAnswered'
  UnbanService:
    action: receive
    channel:
      $ref: '#/channels/UnbanService'
    summary: Let the service run on a banned node again. The response is CommandAnswered.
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
    summary: Let a drained node run services again. Idempotent. The response is CommandAnswered.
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
    summary: Resume management of the service, like clusvcadm -U. If its owner failed while it was frozen, the service starts on the best node. The response is CommandAnswered.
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
    summary: Unlock the cluster and resume deferred starts and recoveries, like clusvcadm -u. Idempotent. The response is CommandAnswered.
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
    summary: Resume management of a service that was quarantined after an internal error (flag parked). Check first where the service runs. Idempotent. The response is CommandAnswered.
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
    summary: Query the cluster status. The response is ClusterView, as for GET /api/cluster.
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
    summary: Query the transitions of a service. The response is ServiceHistory, or NotFound for an unknown service.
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
    summary: Query one service. The response is ServiceView, or NotFound for an unknown service.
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
    summary: The result of a command. It is published once per request id and stored for queries.
  FenceAttemptedEvent:
    action: send
    channel:
      $ref: '#/channels/FenceAttemptedEvent'
    summary: The result of one run of a fence agent. The quorum service publishes it, and the scheduler stores it for queries.
  MembershipChangedEvent:
    action: send
    channel:
      $ref: '#/channels/MembershipChangedEvent'
    summary: The full membership, published by the quorum service for each generation and repeated at least every 30 s, or once per lease time if that is longer. Receivers keep the highest generation. Each node appears once, with its newest incarnation; older incarnations have ended.
  MessageRaisedEvent:
    action: send
    channel:
      $ref: '#/channels/MessageRaisedEvent'
    summary: A component raised a numbered message. See docs/messages.md.
  QuorumDissolvedEvent:
    action: send
    channel:
      $ref: '#/channels/QuorumDissolvedEvent'
    summary: The cluster lost quorum (#1). Nodes stop their services (#69), and the stored service states do not change. Leases are no longer renewed, so safety does not depend on the delivery of this message.
  QuorumFormedEvent:
    action: send
    channel:
      $ref: '#/channels/QuorumFormedEvent'
    summary: The cluster gained quorum. Published once, for the generation in which quorum formed.
  ServiceTransitionedEvent:
    action: send
    channel:
      $ref: '#/channels/ServiceTransitionedEvent'
    summary: A service changed state; published from the same transaction that stored it.
components:
  messages:
    AcceptArbiter:
      name: AcceptArbiter
      summary: Accept a database that lost committed data, and begin a new era. The command names the untrusted era, so a late duplicate has no effect. The response is CommandAnswered.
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
      summary: 'Confirm that a lost node is powered off. Check first: if it is still running, shared data can be corrupted. Refused if another incarnation of the node has joined. The response is CommandAnswered.'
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
      summary: Validate, store and activate a new cluster.conf, and reconfigure the running services. Idempotent. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ApplyConfiguration'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          text: <cluster name="alpha" config_version="42">...</cluster>
          baseVersion: 3
          isForced: true
          autoVersion: true
          ifVersion: 3
          dryRun: true
          strict: true
    BanService:
      name: BanService
      summary: Keep the service off a node, also in a failover. If it runs there, it moves. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/BanService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
          seconds: 3
    CancelRoll:
      name: CancelRoll
      summary: End a roll. Its current node stays drained, and a running command continues. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/CancelRoll'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
    ConfirmServiceStopped:
      name: ConfirmServiceStopped
      summary: 'Confirm that a service with an unverified stop is not running on Node, so that it may start on any node. Check first: if it is still running, shared data can be corrupted. The response is CommandAnswered.'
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
      summary: Restart the failed non-critical resources of a running service, like clusvcadm -c. The response is CommandAnswered.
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
      summary: Stop the service until it is enabled, like clusvcadm -d. Also clears the failed state. The response is CommandAnswered.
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
      summary: Move all services off a node, and start none there until it is undrained. Persists across restarts. Idempotent. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/DrainNode'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          node: n2
          allowsRestart: true
          isForced: true
    EnableService:
      name: EnableService
      summary: Start the service on Node or on the best node, like clusvcadm -e. The response is CommandAnswered.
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
      summary: Fence one incarnation of a node with its fence devices. Sent by an operator, or by the scheduler after a failed stop. CommandAnswered reports whether the command was accepted; FenceAttempted and MembershipChanged report the outcome. Repeating the command while fencing is in progress has no effect.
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
          isForced: true
          isDrill: true
    FreezeService:
      name: FreezeService
      summary: Suspend recovery, relocation and stopping of the service until it is unfrozen, like clusvcadm -Z. The response is CommandAnswered.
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
      summary: Lock the cluster, like clusvcadm -l. Services can stop, but are not started, recovered or moved until the cluster is unlocked or quorum forms again. Idempotent. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/LockServices'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
    MigrateService:
      name: MigrateService
      summary: Live-migrate a service to Node, like clusvcadm -M. Requires a resource that supports migration and has no children, such as a vm. The response is CommandAnswered.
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
      summary: Move the service to Node or the best other node, like clusvcadm -r. If no other node can start it, the service returns to its owner. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/RelocateService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
          ban: n2
          banSeconds: 3
          unban: n2
          isForced: true
    RestartService:
      name: RestartService
      summary: Stop the service and start it on the same node, like clusvcadm -R. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/RestartService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
          isRolling: true
          resource: ip:10.0.0.1
    ResumeRoll:
      name: ResumeRoll
      summary: Continue a paused roll. A command that has failed is not repeated. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/ResumeRoll'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
    SetMaintenance:
      name: SetMaintenance
      summary: Turn maintenance mode on or off. In maintenance mode, services keep running without a lease, and failure detection, automatic recovery and automatic fencing are suspended. CommandAnswered is sent when all online nodes have confirmed, and lists the offline nodes; otherwise it is sent after 30 s and lists the nodes that did not confirm. Idempotent.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/SetMaintenance'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          isOn: true
    StartRoll:
      name: StartRoll
      summary: 'Take each node in turn: drain it, run a command, reboot it, wait for it, and bring its services back. The response, CommandAnswered, says whether the roll has begun. GetCluster with the view roll shows its progress.'
      contentType: application/json
      payload:
        $ref: '#/components/schemas/StartRoll'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          command: command in words
          reboots: true
          nodes:
          - n2
          timeLimitSeconds: 3
          isForced: true
    StopService:
      name: StopService
      summary: Stop the service until a node joins or leaves, or until it is enabled, like clusvcadm -s. The response is CommandAnswered.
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
    UnbanService:
      name: UnbanService
      summary: Let the service run on a banned node again. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/UnbanService'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
          service: service:web
          node: n2
    UndrainNode:
      name: UndrainNode
      summary: Let a drained node run services again. Idempotent. The response is CommandAnswered.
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
      summary: Resume management of the service, like clusvcadm -U. If its owner failed while it was frozen, the service starts on the best node. The response is CommandAnswered.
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
      summary: Unlock the cluster and resume deferred starts and recoveries, like clusvcadm -u. Idempotent. The response is CommandAnswered.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/UnlockServices'
      examples:
      - payload:
          requestId: relocate-web-1
          expiresAt: 2026-01-31T12:01:00+00:00
    UnparkService:
      name: UnparkService
      summary: Resume management of a service that was quarantined after an internal error (flag parked). Check first where the service runs. Idempotent. The response is CommandAnswered.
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
      summary: Query the cluster status. The response is ClusterView, as for GET /api/cluster.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/GetCluster'
      examples:
      - payload:
          includeControlPlane: true
          view: view in words
    GetHistory:
      name: GetHistory
      summary: Query the transitions of a service. The response is ServiceHistory, or NotFound for an unknown service.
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
      summary: Query one service. The response is ServiceView, or NotFound for an unknown service.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/GetService'
      examples:
      - payload:
          service: service:web
          view: view in words
    CommandAnswered:
      name: CommandAnswered
      summary: The result of a command. It is published once per request id and stored for queries.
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
          author: author in words
          reportedLogin: reportedLogin in words
          result: success
          code: 0
          isRefused: false
          owner: n2
          reasons:
          - 'n1: it runs there already'
          changed: true
          ignored:
          - 'n1: it runs there already'
          dryRun: true
          version: 42
          oldVersion: 3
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
            drainState: drainState in words
            isHandingOver: true
            isFlapping: true
            onLeaseLoss: maintenance
            problems:
            - check: check in words
              reason: started on n2 (best)
              blocksStarts: true
              movesServices: true
            freshness: fresh
            boot: boot in words
            ridesThroughUntil: 2026-01-31T12:00:00+00:00
            fenceDevices:
            - device: device in words
              switchedAt: 2026-01-31T12:00:00+00:00
              drilledAt: 2026-01-31T12:00:00+00:00
              refutedAt: 2026-01-31T12:00:00+00:00
              misreportsStatus: true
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
            health: off
            healthReason: healthReason in words
            cloneName: cloneName in words
            cloneRole: cloneRole in words
            checkResult: checkResult in words
            isDisplaced: true
            interruptedRunAt: 2026-01-31T12:00:00+00:00
            successor: n2
            noSuccessorReason: noSuccessorReason in words
          warnings:
          - kind: kind in words
            subject: subject in words
            text: <cluster name="alpha" config_version="42">...</cluster>
            code: code in words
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
            servers:
            - name: name in words
              state: state in words
              engines:
              - 'n1: it runs there already'
              problems:
              - server: server in words
                kind: kind in words
                severity: severity in words
                text: <cluster name="alpha" config_version="42">...</cluster>
                remedy: remedy in words
            isPair: true
            witness:
              name: name in words
              state: state in words
              detail: detail in words
            activeBroker: activeBroker in words
            databaseHosts:
            - 'n1: it runs there already'
            streamingStandbys: 3
          findings:
          - severity: severity in words
            check: check in words
            node: n2
            service: service:web
            text: <cluster name="alpha" config_version="42">...</cluster>
            remedy: remedy in words
            code: code in words
            subject: subject in words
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
            code: code in words
            subject: subject in words
    NotFound:
      name: NotFound
      summary: The error response to a query.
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
      summary: The stored state of a service and the placement decision that the scheduler would make now.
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
            health: off
            healthReason: healthReason in words
            cloneName: cloneName in words
            cloneRole: cloneRole in words
            checkResult: checkResult in words
            isDisplaced: true
            interruptedRunAt: 2026-01-31T12:00:00+00:00
            successor: n2
            noSuccessorReason: noSuccessorReason in words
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
          member:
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
            health: off
            healthReason: healthReason in words
            cloneName: cloneName in words
            cloneRole: cloneRole in words
            checkResult: checkResult in words
            isDisplaced: true
            interruptedRunAt: 2026-01-31T12:00:00+00:00
            successor: n2
            noSuccessorReason: noSuccessorReason in words
          untriedNodes:
          - n2
    ServiceHistory:
      name: ServiceHistory
      summary: The response to GetHistory.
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
            member: service:web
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
            health: off
            healthReason: healthReason in words
            cloneName: cloneName in words
            cloneRole: cloneRole in words
            checkResult: checkResult in words
            isDisplaced: true
            interruptedRunAt: 2026-01-31T12:00:00+00:00
            successor: n2
            noSuccessorReason: noSuccessorReason in words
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
          members:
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
            health: off
            healthReason: healthReason in words
            cloneName: cloneName in words
            cloneRole: cloneRole in words
            checkResult: checkResult in words
            isDisplaced: true
            interruptedRunAt: 2026-01-31T12:00:00+00:00
            successor: n2
            noSuccessorReason: noSuccessorReason in words
    ServiceView:
      name: ServiceView
      summary: The status of a service.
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
          health: off
          healthReason: healthReason in words
          cloneName: cloneName in words
          cloneRole: cloneRole in words
          checkResult: checkResult in words
          isDisplaced: true
          interruptedRunAt: 2026-01-31T12:00:00+00:00
          successor: n2
          noSuccessorReason: noSuccessorReason in words
    CommandAnsweredEvent:
      name: CommandAnswered
      summary: The result of a command. It is published once per request id and stored for queries.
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
            author: author in words
            reportedLogin: reportedLogin in words
            result: success
            code: 0
            isRefused: false
            owner: n2
            reasons:
            - 'n1: it runs there already'
            changed: true
            ignored:
            - 'n1: it runs there already'
            dryRun: true
            version: 42
            oldVersion: 3
    FenceAttemptedEvent:
      name: FenceAttempted
      summary: The result of one run of a fence agent. The quorum service publishes it, and the scheduler stores it for queries.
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
      summary: The full membership, published by the quorum service for each generation and repeated at least every 30 s, or once per lease time if that is longer. Receivers keep the highest generation. Each node appears once, with its newest incarnation; older incarnations have ended.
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
              waitingIncarnation: 3f2a9c51-1
            nodes:
            - name: n2
              id: 3
              state: online
              votes: 3
              incarnation: 3f2a9c51-1
              since: 2026-01-31T12:00:00+00:00
              reason: started on n2 (best)
              isDrained: true
              drainRequestId: drainRequestId in words
              allowsRestart: true
              isHandingOver: true
              onLeaseLoss: maintenance
              problems:
              - check: check in words
                reason: started on n2 (best)
                blocksStarts: true
                movesServices: true
              recoveredAt: 2026-01-31T12:00:00+00:00
              losses:
              - 2026-01-31T12:00:00+00:00
              isFlapping: true
              canSearch: true
              isAdopting: true
              isExcused: true
              boot: boot in words
              ridesThroughUntil: 2026-01-31T12:00:00+00:00
              fenceDevices:
              - device: device in words
                switchedAt: 2026-01-31T12:00:00+00:00
                drilledAt: 2026-01-31T12:00:00+00:00
                refutedAt: 2026-01-31T12:00:00+00:00
                misreportsStatus: true
              unrenewableSince: 7
    MessageRaisedEvent:
      name: MessageRaised
      summary: A component raised a numbered message. See docs/messages.md.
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
      summary: The cluster lost quorum (#1). Nodes stop their services (#69), and the stored service states do not change. Leases are no longer renewed, so safety does not depend on the delivery of this message.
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
            era: 3
    QuorumFormedEvent:
      name: QuorumFormed
      summary: The cluster gained quorum. Published once, for the generation in which quorum formed.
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
            author: author in words
            reportedLogin: reportedLogin in words
  schemas:
    AcceptArbiter:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        era:
          type: integer
          description: The era of the untrusted database, from quorate arbiter status.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - era
      description: Accept a database that lost committed data, and begin a new era. The command names the untrusted era, so a late duplicate has no effect. The response is CommandAnswered.
    AcknowledgeFence:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        incarnation:
          type:
          - string
          - "null"
          minLength: 1
          description: The lost incarnation, from quorate status --json. The command is refused without it.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - node
      description: 'Confirm that a lost node is powered off. Check first: if it is still running, shared data can be corrupted. Refused if another incarnation of the node has joined. The response is CommandAnswered.'
    ApplyConfiguration:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        text:
          type: string
          description: The whole file. Without AutoVersion, its config_version must be above the active one.
        baseVersion:
          type:
          - integer
          - "null"
          description: The version that was edited. If set, the scheduler sets config_version to the next number, and refuses the command with code -6 if another version is active.
        isForced:
          type:
          - boolean
          - "null"
          description: True to accept new warnings, and to skip the check of added and changed resources on the nodes.
        autoVersion:
          type:
          - boolean
          - "null"
          description: "True to ignore the file's config_version: changed content gets the next version, and unchanged content gets none."
        ifVersion:
          type:
          - integer
          - "null"
          description: If set, the command is refused with code -6 unless this version is active.
        dryRun:
          type:
          - boolean
          - "null"
          description: True to get the result without storing anything. The request id remains unused.
        strict:
          type:
          - boolean
          - "null"
          description: True to refuse a file that has warnings.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - text
      description: Validate, store and activate a new cluster.conf, and reconfigure the running services. Idempotent. The response is CommandAnswered.
    BanService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type: string
          minLength: 1
          description: The node to keep the service off.
        seconds:
          type:
          - integer
          - "null"
          description: For how long the ban lasts, at least 1. Null bans the node until UnbanService.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      - node
      description: Keep the service off a node, also in a failover. If it runs there, it moves. The response is CommandAnswered.
    CancelRoll:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      description: End a roll. Its current node stays drained, and a running command continues. The response is CommandAnswered.
    ConfirmServiceStopped:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The node with the unverified stop. Any other node is refused.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: 'Confirm that a service with an unverified stop is not running on Node, so that it may start on any node. Check first: if it is still running, shared data can be corrupted. The response is CommandAnswered.'
    ConvalesceService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Restart the failed non-critical resources of a running service, like clusvcadm -c. The response is CommandAnswered.
    DisableService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Stop the service until it is enabled, like clusvcadm -d. Also clears the failed state. The response is CommandAnswered.
    DrainNode:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        allowsRestart:
          type:
          - boolean
          - "null"
          description: True to restart a guest on another node if its migration fails. By default it keeps running where it is.
        isForced:
          type:
          - boolean
          - "null"
          description: True to drain the node even if a service would stop, or if the cluster could not spare its machine now.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - node
      description: Move all services off a node, and start none there until it is undrained. Persists across restarts. Idempotent. The response is CommandAnswered.
    EnableService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Start the service on Node or on the best node, like clusvcadm -e. The response is CommandAnswered.
    FenceNode:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        incarnation:
          type:
          - string
          - "null"
          minLength: 1
          description: The incarnation to fence; by default, the current one when the command arrives.
        reason:
          type: string
          description: The reason to record in the history.
        isForced:
          type:
          - boolean
          - "null"
          description: True to fence even if the database or the quorum depends on the node, or another server is being fenced.
        isDrill:
          type:
          - boolean
          - "null"
          description: True to test the node's devices, also a refuted one. The sender must have seen that the node runs no service. It has no effect on a node that is not drained.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - node
      description: Fence one incarnation of a node with its fence devices. Sent by an operator, or by the scheduler after a failed stop. CommandAnswered reports whether the command was accepted; FenceAttempted and MembershipChanged report the outcome. Repeating the command while fencing is in progress has no effect.
    FreezeService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Suspend recovery, relocation and stopping of the service until it is unfrozen, like clusvcadm -Z. The response is CommandAnswered.
    LockServices:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      description: Lock the cluster, like clusvcadm -l. Services can stop, but are not started, recovered or moved until the cluster is unlocked or quorum forms again. Idempotent. The response is CommandAnswered.
    MigrateService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Live-migrate a service to Node, like clusvcadm -M. Requires a resource that supports migration and has no children, such as a vm. The response is CommandAnswered.
    RelocateService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        ban:
          type:
          - string
          - "null"
          minLength: 1
          description: 'The older form of BanService: the service is kept off this node.'
        banSeconds:
          type:
          - integer
          - "null"
          description: For how long the ban lasts; null until it is lifted.
        unban:
          type:
          - string
          - "null"
          minLength: 1
          description: 'The older form of UnbanService: the service may run on this node again.'
        isForced:
          type:
          - boolean
          - "null"
          description: True to accept a node on which the service's verification fails.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Move the service to Node or the best other node, like clusvcadm -r. If no other node can start it, the service returns to its owner. The response is CommandAnswered.
    RestartService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        isRolling:
          type:
          - boolean
          - "null"
          description: 'For a whole clone: true restarts one instance at a time, and switches over before that of the primary.'
        resource:
          type:
          - string
          - "null"
          description: Restarts only this resource and those that depend on it. It is given as type:name, or by a unique name.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Stop the service and start it on the same node, like clusvcadm -R. The response is CommandAnswered.
    ResumeRoll:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      description: Continue a paused roll. A command that has failed is not repeated. The response is CommandAnswered.
    SetMaintenance:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        isOn:
          type: boolean
          description: True turns maintenance mode on.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - isOn
      description: Turn maintenance mode on or off. In maintenance mode, services keep running without a lease, and failure detection, automatic recovery and automatic fencing are suspended. CommandAnswered is sent when all online nodes have confirmed, and lists the offline nodes; otherwise it is sent after 30 s and lists the nodes that did not confirm. Idempotent.
    StartRoll:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        command:
          type:
          - string
          - "null"
          description: A shell command that runs as root, at most once on each node. At most 8,000 characters.
        reboots:
          type:
          - boolean
          - "null"
          description: True to reboot each node after the command.
        nodes:
          type:
          - array
          - "null"
          description: The nodes, in order. By default all, in an order that the scheduler chooses.
        timeLimitSeconds:
          type:
          - integer
          - "null"
          description: The roll pauses if one step takes longer. From 1 to 86,400; the default is 1,800.
        isForced:
          type:
          - boolean
          - "null"
          description: True to take a node down even if services, the quorum or recovery depend on it.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      description: 'Take each node in turn: drain it, run a command, reboot it, wait for it, and bring its services back. The response, CommandAnswered, says whether the roll has begun. GetCluster with the view roll shows its progress.'
    StopService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        hold:
          type:
          - boolean
          - "null"
          description: True keeps the service stopped until it is enabled, even if nodes join or leave.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Stop the service until a node joins or leaves, or until it is enabled, like clusvcadm -s. The response is CommandAnswered.
    UnbanService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type: string
          minLength: 1
          description: The node whose ban ends.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      - node
      description: Let the service run on a banned node again. The response is CommandAnswered.
    UndrainNode:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        node:
          type: string
          minLength: 1
          description: The name of the node, as in clusternode/@name.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - node
      description: Let a drained node run services again. Idempotent. The response is CommandAnswered.
    UnfreezeService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Resume management of the service, like clusvcadm -U. If its owner failed while it was frozen, the service starts on the best node. The response is CommandAnswered.
    UnlockServices:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      description: Unlock the cluster and resume deferred starts and recoveries, like clusvcadm -u. Idempotent. The response is CommandAnswered.
    UnparkService:
      type: object
      properties:
        requestId:
          type: string
          description: Idempotency key, 1 to 200 characters, chosen by the sender. A repeated command returns the same result.
        expiresAt:
          type:
          - string
          - "null"
          format: date-time
          description: The command is refused if execution has not begun by this time (UTC or with an offset). Null sets no expiry.
        service:
          type: string
          minLength: 1
          description: The service. A name without ':' means service:NAME.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, if the command takes one. Null lets the scheduler choose.
        contractVersion:
          const: 1
          description: Optional. Other versions are refused (#38).
      required:
      - requestId
      - service
      description: Resume management of a service that was quarantined after an internal error (flag parked). Check first where the service runs. Idempotent. The response is CommandAnswered.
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
          description: findings and doctor select DoctorView as the response. The latter can take 30 s. roll selects RollView.
      description: Query the cluster status. The response is ClusterView, as for GET /api/cluster.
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
          description: The number of most recent transitions to return, clamped to the range 1 to 1000.
        before:
          type:
          - integer
          - "null"
          description: 'For pagination: return only transitions older than this id. Null starts at the newest.'
      required:
      - service
      description: Query the transitions of a service. The response is ServiceHistory, or NotFound for an unknown service.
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
      description: Query one service. The response is ServiceView, or NotFound for an unknown service.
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
          description: The name of a node or cluster command, such as drain; null for other commands.
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The subject of a node command; null for a cluster command.
        author:
          type:
          - string
          - "null"
          description: Who gave the command; null if unknown. The quorum service does not know the token of an HTTP caller, so its results name only the senders of bus commands.
        reportedLogin:
          type:
          - string
          - "null"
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
          description: "Result as rgmanager's numeric code: 0 or negative."
        isRefused:
          type: boolean
          description: True if the command was not attempted because of the state of the service or cluster.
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
          description: The reasons for the result, including one for each node that was tried.
        changed:
          type:
          - boolean
          - "null"
          description: 'Only for ApplyConfiguration: true if a new version was stored, or in a dry run would be.'
        ignored:
          type:
          - array
          - "null"
          items:
            type: string
          description: 'Only in a response to reply_to: the fields of that message that had no effect.'
        dryRun:
          type:
          - boolean
          - "null"
          description: True for the result of a dry run, which stored nothing; otherwise null.
        version:
          type:
          - integer
          - "null"
          description: 'Only for a successful ApplyConfiguration: the version that is, or would be, active afterwards.'
        oldVersion:
          type:
          - integer
          - "null"
          description: 'Only for a successful ApplyConfiguration: the version that was active before.'
      required:
      - requestId
      - operation
      - result
      - code
      description: The result of a command. It is published once per request id and stored for queries.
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
          description: True in maintenance mode, which suspends automatic recovery, relocation and fencing.
        isLocked:
          type: boolean
          description: True while the cluster is locked, so that no service starts.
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
                description: True if an operator drained the node, or if it is shutting down.
              drainState:
                type:
                - string
                - "null"
                description: 'With IsDrained: draining until its services work elsewhere, then drained.'
              isHandingOver:
                type: boolean
                description: True while the node is shutting down and handing over its services.
              isFlapping:
                type: boolean
                description: True while the node has been lost three times within the last hour.
              onLeaseLoss:
                enum:
                - stop
                - keep
                - maintenance
                description: The action on lease expiry, as confirmed by the node.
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
                description: Whether a quorum replica confirms this state.
              boot:
                type:
                - string
                - "null"
                description: Identifies the boot of the machine in which this incarnation runs; null if the node reports none.
              ridesThroughUntil:
                type:
                - string
                - "null"
                format: date-time
                description: When a lost node that rides through will have stopped its services. Null if it stops at once, or has no limit.
              fenceDevices:
                type:
                - array
                - "null"
                items:
                  type: object
                  properties:
                    device:
                      type: string
                      description: fencedevice/@name.
                    switchedAt:
                      type:
                      - string
                      - "null"
                      format: date-time
                      description: The last power-off with the present options that a new boot followed; null if there was none.
                    drilledAt:
                      type:
                      - string
                      - "null"
                      format: date-time
                      description: The last of these that was a drill. After any other, the node may have booted for another reason.
                    refutedAt:
                      type:
                      - string
                      - "null"
                      format: date-time
                      description: When it confirmed a power-off that the machine survived. It is not used until a drill passes, which clears this.
                    misreportsStatus:
                      type: boolean
                      description: True while its status says that the running machine is off. It is not used meanwhile.
                  required:
                  - device
                  description: What a node's boots have shown about one of its power devices.
                description: The node's power devices of which anything has been seen; null if there are none.
            required:
            - name
            - id
            - state
            - votes
            - since
            description: The status of a node.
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
                description: Such as frozen, partial, held or parked.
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
                description: Whether a quorum replica confirms this state.
              health:
                enum:
                - unknown
                - ok
                - degraded
                - down
                - off
                - 
                description: Whether the service runs, which State alone does not say.
              healthReason:
                type:
                - string
                - "null"
                description: The reason for Health.
              cloneName:
                type:
                - string
                - "null"
                description: The name of the configured clone that the service belongs to, without a type; null for any other service.
              cloneRole:
                type:
                - string
                - "null"
                description: "The service's part in that clone: instance or primary. Null outside a clone."
              checkResult:
                type:
                - string
                - "null"
                description: A CheckResult; null if it is stopped as planned.
              isDisplaced:
                type: boolean
                description: True from a planned stop during the drain of a node until the service passes its checks again.
              interruptedRunAt:
                type:
                - string
                - "null"
                format: date-time
                description: When an interrupted run of a timer's job began; null for none, and once a later run has ended.
              successor:
                type:
                - string
                - "null"
                minLength: 1
                description: The node that is prepared to take the service over without the database; null for none.
              noSuccessorReason:
                type:
                - string
                - "null"
                description: Why a started service has no Successor; otherwise null.
            required:
            - name
            - state
            - epoch
            - flags
            - restarts
            - since
            - reason
            description: The status of a service.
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
              code:
                type:
                - string
                - "null"
                description: The Code, where it is more specific than the kind.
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
          description: Whether a quorum replica confirms this state.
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
            servers:
              type:
              - array
              - "null"
              items:
                type: object
                properties:
                  name:
                    type: string
                  state:
                    type: string
                    description: up, degraded or unknown.
                  engines:
                    type: array
                    items:
                      type: string
                    description: Those of etcd, database and broker that Quorate runs on the servers.
                  problems:
                    type: array
                    items:
                      type: object
                      properties:
                        server:
                          type:
                          - string
                          - "null"
                          description: The machine concerned; null if it is unknown, or for the whole cluster.
                        kind:
                          type: string
                          description: The component or resource, such as etcd, database, broker or disk.
                        severity:
                          type: string
                          description: down, warning or note.
                        text:
                          type: string
                          description: Names the machine and the cause, without a final period.
                        remedy:
                          type:
                          - string
                          - "null"
                          description: The next step; may be null.
                      required:
                      - kind
                      - severity
                      - text
                      description: A problem of the control plane. Server, kind and severity identify it; the text can change while it lasts.
                required:
                - name
                - state
                - engines
                - problems
                description: A machine that runs the control plane of a cluster that quorate init created.
              description: The servers of a cluster that quorate init created; omitted in other layouts.
            isPair:
              type:
              - boolean
              - "null"
              description: True for two servers, either of which can run the control plane alone; omitted in other layouts.
            witness:
              type:
              - object
              - "null"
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
              description: The machine that breaks ties between the servers of a pair; omitted if there is none.
            activeBroker:
              type:
              - string
              - "null"
              description: The server whose broker is behind the AMQP port of all servers; omitted in other layouts, or if unknown.
            databaseHosts:
              type:
              - array
              - "null"
              items:
                type: string
              description: The hosts of the database's connection string; omitted unless there are several.
            streamingStandbys:
              type:
              - integer
              - "null"
              description: The standbys that stream from the primary; omitted without the database.
          required:
          - quorumReplicas
          - schedulers
          - database
          - brokers
          - failsafe
          - failsafeNodes
          description: Replicas, database and brokers; only for GET /api/status and includeControlPlane.
        findings:
          type:
          - array
          - "null"
          items:
            type: object
            properties:
              severity:
                type: string
                description: critical, warning, note or ok.
              check:
                type: string
                description: cluster, service, timer, installation, fencing or node-loss.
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
              code:
                type:
                - string
                - "null"
                description: A stable identifier of the condition, such as service-down.
              subject:
                type:
                - string
                - "null"
                description: The service, node, device or component concerned; null for the whole cluster.
            required:
            - severity
            - check
            - text
            description: One entry of the list of findings. See docs/status.md.
          description: All problems and notes, with causes before their effects; only together with ControlPlane.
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
                description: cluster, service, timer, installation, fencing or node-loss.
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
              code:
                type:
                - string
                - "null"
                description: A stable identifier of the condition, such as service-down.
              subject:
                type:
                - string
                - "null"
                description: The service, node, device or component concerned; null for the whole cluster.
            required:
            - severity
            - check
            - text
            description: One entry of the list of findings. See docs/status.md.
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
          description: noService for an unknown service, invalid for an invalid query, again if the database is unavailable (retry later), or fail for an internal error.
        code:
          type: integer
          description: The number of Result.
        reason:
          type: string
          description: The error and the next step.
      required:
      - result
      - code
      - reason
      description: The error response to a query.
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
              description: Such as frozen, partial, held or parked.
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
              description: Whether a quorum replica confirms this state.
            health:
              enum:
              - unknown
              - ok
              - degraded
              - down
              - off
              - 
              description: Whether the service runs, which State alone does not say.
            healthReason:
              type:
              - string
              - "null"
              description: The reason for Health.
            cloneName:
              type:
              - string
              - "null"
              description: The name of the configured clone that the service belongs to, without a type; null for any other service.
            cloneRole:
              type:
              - string
              - "null"
              description: "The service's part in that clone: instance or primary. Null outside a clone."
            checkResult:
              type:
              - string
              - "null"
              description: A CheckResult; null if it is stopped as planned.
            isDisplaced:
              type: boolean
              description: True from a planned stop during the drain of a node until the service passes its checks again.
            interruptedRunAt:
              type:
              - string
              - "null"
              format: date-time
              description: When an interrupted run of a timer's job began; null for none, and once a later run has ended.
            successor:
              type:
              - string
              - "null"
              minLength: 1
              description: The node that is prepared to take the service over without the database; null for none.
            noSuccessorReason:
              type:
              - string
              - "null"
              description: Why a started service has no Successor; otherwise null.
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
          description: 'The planned action: leavealone start takeover relocate migrate stay stop condstop condstart replace release markremoved awaitfencing markdisabled giveup; none if the service is excluded from placement.'
        node:
          type:
          - string
          - "null"
          minLength: 1
          description: The target node, or the owner if the service stays; null if it would not run.
        reason:
          type: string
          description: The reason for the action.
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
            description: The suitability of one node for one service.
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
              description: The reason for the decision.
            nodes:
              type: array
              items:
                $ref: '#/components/schemas/PlacementView/properties/nodes/items'
                description: The suitability of one node for one service.
              description: Every node configured then, in the configured order.
          required:
          - at
          - action
          - reason
          - nodes
          description: The last placement decision; null if the service was never placed.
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
          description: The root cause and the next step.
        member:
          type:
          - object
          - "null"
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
              $ref: '#/components/schemas/PlacementView/properties/service/properties/flags'
              description: Such as frozen, partial, held or parked.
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
              description: Whether a quorum replica confirms this state.
            health:
              enum:
              - unknown
              - ok
              - degraded
              - down
              - off
              - 
              description: Whether the service runs, which State alone does not say.
            healthReason:
              type:
              - string
              - "null"
              description: The reason for Health.
            cloneName:
              type:
              - string
              - "null"
              description: The name of the configured clone that the service belongs to, without a type; null for any other service.
            cloneRole:
              type:
              - string
              - "null"
              description: "The service's part in that clone: instance or primary. Null outside a clone."
            checkResult:
              type:
              - string
              - "null"
              description: A CheckResult; null if it is stopped as planned.
            isDisplaced:
              type: boolean
              description: True from a planned stop during the drain of a node until the service passes its checks again.
            interruptedRunAt:
              type:
              - string
              - "null"
              format: date-time
              description: When an interrupted run of a timer's job began; null for none, and once a later run has ended.
            successor:
              type:
              - string
              - "null"
              minLength: 1
              description: The node that is prepared to take the service over without the database; null for none.
            noSuccessorReason:
              type:
              - string
              - "null"
              description: Why a started service has no Successor; otherwise null.
          required:
          - name
          - state
          - epoch
          - flags
          - restarts
          - since
          - reason
          description: "For a whole clone: the member that decides its health. The plan and the diagnosis are that member's."
        untriedNodes:
          type:
          - array
          - "null"
          description: The permitted nodes on which it has not run with its present resources; null for none.
      required:
      - service
      - action
      - reason
      - nodes
      description: The stored state of a service and the placement decision that the scheduler would make now.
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
                description: The request or event that caused the transition.
              member:
                type:
                - string
                - "null"
                minLength: 1
                description: 'In the history of a whole clone: the instance or the role.'
            required:
            - id
            - at
            - from
            - to
            - epoch
            - reason
            - cause
            description: One state transition in the history of a service.
          description: Oldest first.
      required:
      - service
      - transitions
      description: The response to GetHistory.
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
              description: Such as frozen, partial, held or parked.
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
              description: Whether a quorum replica confirms this state.
            health:
              enum:
              - unknown
              - ok
              - degraded
              - down
              - off
              - 
              description: Whether the service runs, which State alone does not say.
            healthReason:
              type:
              - string
              - "null"
              description: The reason for Health.
            cloneName:
              type:
              - string
              - "null"
              description: The name of the configured clone that the service belongs to, without a type; null for any other service.
            cloneRole:
              type:
              - string
              - "null"
              description: "The service's part in that clone: instance or primary. Null outside a clone."
            checkResult:
              type:
              - string
              - "null"
              description: A CheckResult; null if it is stopped as planned.
            isDisplaced:
              type: boolean
              description: True from a planned stop during the drain of a node until the service passes its checks again.
            interruptedRunAt:
              type:
              - string
              - "null"
              format: date-time
              description: When an interrupted run of a timer's job began; null for none, and once a later run has ended.
            successor:
              type:
              - string
              - "null"
              minLength: 1
              description: The node that is prepared to take the service over without the database; null for none.
            noSuccessorReason:
              type:
              - string
              - "null"
              description: Why a started service has no Successor; otherwise null.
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
        members:
          type:
          - array
          - "null"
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
                $ref: '#/components/schemas/ServiceResourcesView/properties/service/properties/flags'
                description: Such as frozen, partial, held or parked.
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
                description: Whether a quorum replica confirms this state.
              health:
                enum:
                - unknown
                - ok
                - degraded
                - down
                - off
                - 
                description: Whether the service runs, which State alone does not say.
              healthReason:
                type:
                - string
                - "null"
                description: The reason for Health.
              cloneName:
                type:
                - string
                - "null"
                description: The name of the configured clone that the service belongs to, without a type; null for any other service.
              cloneRole:
                type:
                - string
                - "null"
                description: "The service's part in that clone: instance or primary. Null outside a clone."
              checkResult:
                type:
                - string
                - "null"
                description: A CheckResult; null if it is stopped as planned.
              isDisplaced:
                type: boolean
                description: True from a planned stop during the drain of a node until the service passes its checks again.
              interruptedRunAt:
                type:
                - string
                - "null"
                format: date-time
                description: When an interrupted run of a timer's job began; null for none, and once a later run has ended.
              successor:
                type:
                - string
                - "null"
                minLength: 1
                description: The node that is prepared to take the service over without the database; null for none.
              noSuccessorReason:
                type:
                - string
                - "null"
                description: Why a started service has no Successor; otherwise null.
            required:
            - name
            - state
            - epoch
            - flags
            - restarts
            - since
            - reason
            description: The status of a service.
          description: 'For a whole clone, in place of resources: its role and its instances.'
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
          description: Such as frozen, partial, held or parked.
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
          description: Whether a quorum replica confirms this state.
        health:
          enum:
          - unknown
          - ok
          - degraded
          - down
          - off
          - 
          description: Whether the service runs, which State alone does not say.
        healthReason:
          type:
          - string
          - "null"
          description: The reason for Health.
        cloneName:
          type:
          - string
          - "null"
          description: The name of the configured clone that the service belongs to, without a type; null for any other service.
        cloneRole:
          type:
          - string
          - "null"
          description: "The service's part in that clone: instance or primary. Null outside a clone."
        checkResult:
          type:
          - string
          - "null"
          description: A CheckResult; null if it is stopped as planned.
        isDisplaced:
          type: boolean
          description: True from a planned stop during the drain of a node until the service passes its checks again.
        interruptedRunAt:
          type:
          - string
          - "null"
          format: date-time
          description: When an interrupted run of a timer's job began; null for none, and once a later run has ended.
        successor:
          type:
          - string
          - "null"
          minLength: 1
          description: The node that is prepared to take the service over without the database; null for none.
        noSuccessorReason:
          type:
          - string
          - "null"
          description: Why a started service has no Successor; otherwise null.
      required:
      - name
      - state
      - epoch
      - flags
      - restarts
      - since
      - reason
      description: The status of a service.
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
          description: The number of the pass through the node's fence methods, from 1.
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
          description: The end of the agent's output, or the reason that it could not run. Contains no passwords; may be empty.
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
      description: The result of one run of a fence agent. The quorum service publishes it, and the scheduler stores it for queries.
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
          description: True in maintenance mode, which suspends automatic recovery, relocation and fencing.
        isLocked:
          type: boolean
          description: True while the cluster is locked, so that no service starts.
        configurationVersion:
          type: integer
          description: The configuration version used to count votes. Schedulers resend a newer configuration until the quorum service reports it here.
        configurationDigest:
          type: string
          description: The digest of that configuration, without its secrets; empty if not reported.
        databaseCreatedAt:
          type: integer
          description: When the database was initialized, in Unix milliseconds. Schedulers ignore memberships from another database, which an earlier cluster may have left on the broker.
        trace:
          type:
          - string
          - "null"
          description: The W3C traceparent of the cause of this generation, such as a node loss; null without tracing. Unlike the message's trace header, it stays the same when the generation is republished.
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
              waitingIncarnation:
                type:
                - string
                - "null"
                minLength: 1
                description: Set if the warning says why the fencing of this incarnation waits. Device is then empty.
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
                description: The reason for the node's state.
              isDrained:
                type: boolean
                description: True if an operator drained the node, or if it is shutting down.
              drainRequestId:
                type:
                - string
                - "null"
                description: The request id of the latest drain command while an operator has drained the node; otherwise null.
              allowsRestart:
                type: boolean
                description: True if that command allows restarting a guest whose migration fails.
              isHandingOver:
                type: boolean
                description: True while the node is shutting down and handing over its services.
              onLeaseLoss:
                enum:
                - stop
                - keep
                - maintenance
                description: The action on lease expiry, as confirmed by the node.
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
              recoveredAt:
                type:
                - string
                - "null"
                format: date-time
                description: When the node last passed its health checks after failing one; null if that has not happened in this state.
              losses:
                type:
                - array
                - "null"
                items:
                  type: string
                  format: date-time
                description: When the node was lost within the last hour, oldest first and at most three times; null if it was not.
              isFlapping:
                type: boolean
                description: True while three losses lie within the last hour.
              canSearch:
                type: boolean
                description: True if the node responds to a search for running copies of a service.
              isAdopting:
                type: boolean
                description: True after a join with --adopt, while the node has unmanaged services or another has never joined.
              isExcused:
                type: boolean
                description: An operator started the cluster without this node. Quorum does not need its votes until it has rejoined.
              boot:
                type:
                - string
                - "null"
                description: Identifies the boot of the machine in which this incarnation runs; null if the node reports none.
              ridesThroughUntil:
                type:
                - string
                - "null"
                format: date-time
                description: When a lost node that rides through will have stopped its services. Null if it stops at once, or has no limit.
              fenceDevices:
                type:
                - array
                - "null"
                items:
                  type: object
                  properties:
                    device:
                      type: string
                      description: fencedevice/@name.
                    switchedAt:
                      type:
                      - string
                      - "null"
                      format: date-time
                      description: The last power-off with the present options that a new boot followed; null if there was none.
                    drilledAt:
                      type:
                      - string
                      - "null"
                      format: date-time
                      description: The last of these that was a drill. After any other, the node may have booted for another reason.
                    refutedAt:
                      type:
                      - string
                      - "null"
                      format: date-time
                      description: When it confirmed a power-off that the machine survived. It is not used until a drill passes, which clears this.
                    misreportsStatus:
                      type: boolean
                      description: True while its status says that the running machine is off. It is not used meanwhile.
                  required:
                  - device
                  description: What a node's boots have shown about one of its power devices.
                description: The node's power devices of which anything has been seen; null if there are none.
              unrenewableSince:
                type:
                - integer
                - "null"
                description: 'For a lost node: a generation since which its lease can be neither renewed nor extended. Otherwise null.'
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
      description: The full membership, published by the quorum service for each generation and repeated at least every 30 s, or once per lease time if that is longer. Receivers keep the highest generation. Each node appears once, with its newest incarnation; older incarnations have ended.
    MessageRaised:
      type: object
      properties:
        number:
          type: integer
        text:
          type: string
          description: The message text, as logged.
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
      description: A component raised a numbered message. See docs/messages.md.
    QuorumDissolved:
      type: object
      properties:
        generation:
          type: integer
        era:
          type:
          - integer
          - "null"
          description: The era of the database that recorded it.
      required:
      - generation
      description: The cluster lost quorum (#1). Nodes stop their services (#69), and the stored service states do not change. Leases are no longer renewed, so safety does not depend on the delivery of this message.
    QuorumFormed:
      type: object
      properties:
        generation:
          type: integer
      required:
      - generation
      description: The cluster gained quorum. Published once, for the generation in which quorum formed.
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
        author:
          type:
          - string
          - "null"
          description: Who gave the command that caused it; null if unknown or if the cluster acted by itself.
        reportedLogin:
          type:
          - string
          - "null"
      required:
      - service
      - from
      - to
      - epoch
      - reason
      - at
      description: A service changed state; published from the same transaction that stored it.
