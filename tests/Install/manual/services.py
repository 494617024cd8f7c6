"""The manual's examples that add services."""

import time

import examples
import writers
from disk import SharedDisk
from manual.reader import VALUES, Reader
from shell import check, say
from story import Stage

WEB, SHOP, DATABASE = VALUES["192.0.2.100"], VALUES["192.0.2.10"], VALUES["192.0.2.101"]
QUERY = f"PGCONNECT_TIMEOUT=2 psql -qAt postgresql://shop:secret@{DATABASE}/shop --command"
ROWS = 100


def shared_disk(stage: Stage) -> None:
    """Debian's PostgreSQL keeps its rows through a drill and a power loss."""
    reader = Reader(stage.bed)
    reader.everywhere("""pg_conftool set listen_addresses '*'; systemctl restart postgresql@15-main
        echo 'host shop shop samenet scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf""")
    reader.alpha.run("""cd /; runuser -u postgres -- psql -c "CREATE USER shop PASSWORD 'secret'" -c 'CREATE DATABASE shop OWNER shop'""")
    reader.alpha.run(examples.FILL_DISK.text(VALUES) + examples.ADD_DATABASE.text(VALUES))
    reader.await_doctor()
    reader.alpha.run(f"{QUERY} 'CREATE TABLE orders AS SELECT generate_series(1, {ROWS})'")
    owner = reader.owner("db")
    client = next(console for console in reader.consoles if console.name != owner.name)
    lost_at = time.monotonic()
    owner.machine.lose_power()
    client.wait("the database has every row", f"{QUERY} 'SELECT count(*) FROM orders' | grep -x {ROWS}")
    say(f"  the client was served again {time.monotonic() - lost_at:.0f} s after {owner.name} lost power")
    owner.machine.restore_power()
    owner.machine.await_boot()
    reader.await_doctor()
    mounted = [console.name for console in reader.consoles if console.machine.succeeds("mountpoint /var/lib/postgresql")]
    check("only the new owner has mounted the disk", mounted == [reader.owner("db").name] != [owner.name], mounted)
    reader.remove("db")


def daemons(stage: Stage) -> None:
    reader = Reader(stage.bed)
    reader.everywhere("systemctl stop nginx; echo well >/var/www/html/health")
    reader.type(examples.README_SERVICE)
    reader.alpha.run(f"quorate wait web; curl --fail --silent http://{WEB}/health")
    reader.remove("web")
    reader.everywhere(f"systemctl disable --now nginx\n{examples.SHUTDOWN_ORDER.text()}")
    reader.alpha.check("the unit is ordered", "systemctl show --property After resource-agents-deps.target | grep app.service")
    reader.type(examples.ADD_DAEMON)
    reader.type(examples.ADD_CHECK, {"192.0.2.10": WEB})
    reader.alpha.run(f"quorate wait web; curl --fail --silent http://{WEB}/health; quorate config show >cluster.conf")
    reader.alpha.run("""sed -i 's/<service name="web"/& recovery="relocate"/' cluster.conf""")
    reader.type(examples.APPLY)
    reader.alpha.check("the file is applied", """quorate config show | grep 'recovery="relocate"'""")
    reader.type(examples.DIAGNOSE, {"SERVICE": "web", "NUMBER": "1122"})
    reader.remove("web")
    _add_resources(reader)


def _add_resources(reader: Reader) -> None:
    disk = SharedDisk("www").device
    reader.everywhere("systemctl disable --now nginx")
    reader.alpha.run(f"mkfs.ext4 -q {disk}")
    reader.type(examples.ADD_RESOURCES, {"/dev/sdb1": disk})
    reader.alpha.wait("nginx responds", f"quorate wait shop --node alpha; mountpoint /srv/www; curl --fail http://{SHOP}/health")
    reader.alpha.run("quorate service set shop domain=; quorate domain remove front; quorate relocate shop gamma")
    reader.type(examples.ADD_DOMAIN)
    reader.alpha.run("quorate wait shop --node alpha")
    reader.remove("shop")
    reader.alpha.run("quorate domain remove front")


def containers(stage: Stage) -> None:
    """The image of Redis is made of Debian's program."""
    reader, disk = Reader(stage.bed), SharedDisk("shop").device
    for console in reader.consoles:
        writers.import_image(console.machine, ("docker",))
        writers.write_project(console.machine, "shop", exit_seconds=1, port=8000)
    reader.everywhere("""tar -chP /usr/bin/redis-server $(ldd /usr/bin/redis-server | grep -o '/[^ ]*') |
        docker import --change 'ENV PATH=/usr/bin' - redis:7""")
    reader.alpha.run(f"mkfs.ext4 -q {disk}")
    reader.type(examples.ADD_PROJECT, {"/dev/sdb1": disk})
    reader.type(examples.ADD_CONTAINER)
    reader.alpha.run("quorate wait shop; quorate wait cache; quorate relocate shop; quorate relocate cache")
    reader.alpha.wait("both respond", f"""curl --fail http://{VALUES['192.0.2.20']}:8000/bin/write
        redis-cli -h {VALUES['192.0.2.21']} ping | grep -E 'PONG|protected mode'""")
    reader.owner("shop").check("the project has its disk", "mountpoint /srv/shop/data")
    reader.remove("shop", "cache")
