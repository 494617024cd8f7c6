using System.Net;
using System.Net.NetworkInformation;
using Quorate.Executor.Core.Agents;

namespace Quorate.Executor.Guard.Verification;

/// <summary>Finds an address on any interface. IPaddr2 picks its interface by route, and a link that is down has no routes.</summary>
internal static class AddressCheck
{
    public static Finding Inspect(CheckContext context, string parameter)
    {
        if (!IPAddress.TryParse(context[parameter].Split('/')[0], out IPAddress? address))
        {
            return Finding.Inconclusive;
        }

        // With LVS direct routing a stopped address belongs on the loopback interface.
        bool ignoresLoopback = !IPAddress.IsLoopback(address) && context["nic"].Length == 0;
        string wanted = context["nic"].Split(':')[0];
        foreach (NetworkInterface link in NetworkInterface.GetAllNetworkInterfaces())
        {
            string name = link.Name.Split(':')[0];
            if ((wanted.Length > 0 && name != wanted) || (ignoresLoopback && name == "lo"))
            {
                continue;
            }

            if (link.GetIPProperties().UnicastAddresses
                .FirstOrDefault(held => held.Address.GetAddressBytes().SequenceEqual(address.GetAddressBytes())) is { } found)
            {
                // With another prefix length this resource did not add it. It may be the node's own address.
                if (int.TryParse(context["cidr_netmask"], null, out int prefix) && prefix != found.PrefixLength)
                {
                    return new Finding(SystemState.Unknown, $"address {address}/{found.PrefixLength} is on {name}");
                }

                return new Finding(SystemState.Present, $"address {address} is still on {name}")
                {
                    RemoveAsync = () => context.ExecuteAsync("ip", "addr", "del", $"{address}/{found.PrefixLength}", "dev", name),
                };
            }
        }

        return Finding.Absent;
    }
}
