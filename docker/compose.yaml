# One node on this host. Create its configuration first: docker compose run --rm --no-deps node setup
services:
  node:
    image: akkaha
    restart: unless-stopped
    # The address in akkaha.nodes must be this host's, and guests use its bridges.
    network_mode: host
    # Guests stop with the container. Allow time for that, and for the daemon to leave the cluster first.
    stop_grace_period: 1m
    volumes:
      - /etc/akkaha:/etc/akkaha
      - /var/lib/akkaha:/var/lib/akkaha
      - /run/akkaha:/run/akkaha
      # A node requires a machine ID, and the image has none.
      - /etc/machine-id:/etc/machine-id:ro
      # Shared storage, mounted by the host. rslave makes later mounts visible too.
      - { type: bind, source: /mnt, target: /mnt, bind: { propagation: rslave } }
    # Optional host access. Without it the node still runs, and logs what is missing at startup.
    devices:
      # Hardware virtualization. Remove this if the host has no KVM.
      - /dev/kvm
      # The watchdog resets the whole host if the container stops while guests run under a lease.
      # Use it only on a dedicated host.
      # - /dev/watchdog
    # Access to the host's control groups, for per-guest resource limits:
    # privileged: true
    # cgroup: host
