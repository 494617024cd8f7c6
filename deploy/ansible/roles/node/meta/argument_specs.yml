argument_specs:
  main:
    short_description: Install Quorate, and create or join a cluster
    description:
      - Installs the package. If no machine of the group has a cluster, the first creates one. The others join, one at a time.
      - Needs root and the linear strategy. It never removes a machine, and restarts one only with I(quorate_roll).
    author: Quorate developers
    options:
      quorate_group:
        description: The inventory group of all machines of the cluster.
        type: str
        default: quorate
      quorate_node_name:
        description: The machine's node name, which must resolve on all machines. Set it in the inventory. Defaults to the inventory name.
        type: str
      quorate_witness:
        description: The machine joins as the witness of two servers, and is no node. Set it in the inventory. Defaults to false.
        type: bool
      quorate_install:
        description: Install the package with apt. Turn this off if you install it in another way.
        type: bool
        default: true
      quorate_package:
        description: The path of the C(.deb) on the controller. By default, the package C(quorate) comes from apt's sources.
        type: str
        default: ""
      quorate_update_cache:
        description: Run C(apt-get update) before an installation.
        type: bool
        default: true
      quorate_adopt:
        description: A machine that joins takes over the services that run on it instead of stopping them.
        type: bool
        default: false
      quorate_replace:
        description: A machine that joins takes the place of the one that had its node name, which must be down.
        type: bool
        default: false
      quorate_roll:
        description: Restart the machines that still run an earlier package, with C(quorate roll). This moves their services and back.
        type: bool
        default: false
      quorate_cluster_name:
        description: The name of a new cluster.
        type: str
        default: quorate
      quorate_initial_config:
        description: The text of a new cluster's C(cluster.conf). By default it has the group's nodes, a lease of 3 s and no services.
        type: str
      quorate_servers:
        description: How many machines of a new cluster run the control plane. Defaults to 3, or to both of two nodes.
        type: int
        choices: [1, 3]
      quorate_database:
        description: For a new cluster, the connection string of an existing, empty database.
        type: str
      quorate_broker:
        description: For a new cluster, the URL of an existing broker.
        type: str
      quorate_broker_nodes:
        description: The other nodes of that broker's cluster, as C(HOST:PORT).
        type: list
        elements: str
      quorate_management:
        description: The URL of that broker's management API.
        type: str
