import unittest

from plugins.module_utils.config_diff import masked_diff


def cluster(body: str, version: int = 1) -> str:
    return f'<cluster name="shop" config_version="{version}">{body}</cluster>'


class When_two_configurations_are_shown(unittest.TestCase):
    def test_no_secret_appears(self) -> None:
        bodies = (
            '<fencedevices><fencedevice name="a" agent="fence_ipmilan" hexadecimal_kg="PLANTED" ip="PLANTED"/></fencedevices>',
            '<clusternode name="a"><fence><method><device name="a" x="PLANTED"/></method></fence></clusternode>',
            "<fencedevices><fencedevice name='a' x='1 \"PLANTED\"\n PLANTED'>PLANTED</fencedevice></fencedevices>",
            '<fensedevises><fensedevise name="a" x="PLANTED"/></fensedevises>',
            '<rm><fencedevices><fencedevice name="a" x="PLANTED"/></fencedevices></rm>',
            '<!-- <fencedevice name="old" password="PLANTED"/> -->',
            '<quorumd><heuristic program="curl -u admin:PLANTED host"/></quorumd>',
            '<rm><ocf name="a" agent="heartbeat:mysql" replication_passwd="PLANTED"/></rm>',
            '<rm><netfs name="a" options="user=a,password=PLANTED"/><vm name="b" migration_uri="qemu://a:PLANTED@b/"/></rm>',
            '<fencedevice name="a" password="PLANTED" & >',
        )

        for body in bodies:
            with self.subTest(body):
                self.assertNotIn("PLANTED", str(masked_diff(cluster(body), cluster(body.replace("PLANTED", "PLANTED2")))))

    def test_only_a_changed_secret_is_marked(self) -> None:
        devices = '<fencedevice name="a" password="{}" ip="x"/><fencedevice name="b" password="{}"/>'

        diff = masked_diff(cluster(devices.format("one", "two")), cluster(devices.format("two", "two")))

        self.assertEqual(
            {'  <fencedevice name="a" ip="***" password="*** (new value)"/>'},
            set(diff["after"].splitlines()) - set(diff["before"].splitlines()),
        )

    def test_ordinary_values_are_readable(self) -> None:
        text = cluster('<totem token="3000"/><rm><service name="web" domain="a&amp;b"><ip address="192.0.2.1"/></service></rm>')

        diff = masked_diff("", f'\n<?xml version="1.0" encoding="windows-1252"?>{text}')

        self.assertEqual("", diff["before"])
        for expected in ('token="3000"', 'domain="a&amp;b"', '      <ip address="192.0.2.1"/>\n'):
            self.assertIn(expected, diff["after"])

    def test_version_and_layout_make_no_difference(self) -> None:
        diff = masked_diff(cluster('<rm a="1" b="2">\n</rm>', version=7), cluster('\n<rm b="2" a="1"/>'))

        self.assertEqual(diff["before"], diff["after"])
