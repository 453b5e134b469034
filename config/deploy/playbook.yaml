# Installs Mainstay on the hosts, one at a time. Run this command in this directory: ansible-playbook -i hosts playbook.yaml
# For a dry run, add --check.
- name: Check all hosts before changing any
  hosts: mainstay
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: &vars
    place: /run/mainstay-deploy
    site_file: "{{ playbook_dir }}/deployment.json"
    site: "{{ lookup('file', site_file) | from_json }}"
    survey: sh -c 'cd "$0" && sh data.sh survey "$2" $(cut -d " " -f 2 peers)' {{ place }} {{ arguments }}
  tasks:
    - &remove
      name: Remove the temporary copies of the files
      ansible.builtin.file: {path: "{{ place }}", state: absent}
      check_mode: false
      changed_when: false
    - name: Copy the files for the node
      ansible.builtin.copy: {src: "node-{{ node }}/", dest: "{{ place }}/", mode: "0600", directory_mode: "0700"}
      check_mode: false
      changed_when: false
      diff: false
    - name: Plan the steps
      block:
        - name: Check the host and its new configuration
          ansible.builtin.command: sh {{ place }}/host.sh plan {{ arguments }}
          check_mode: false
          changed_when: false
          register: plan
        - name: Look for the cluster's data and its other nodes
          ansible.builtin.command: "{{ survey }}"
          check_mode: false
          changed_when: false
          register: found
          when: site.cluster != "" or site.unfinished != ""
        - name: Do not replace a lost cluster with an empty one
          ansible.builtin.fail:
            msg: No host has the cluster's data any more. Rebuild it with mainstay deploy --restore, or with --join in a pair of regions
          when:
            - site.cluster != ""
            - ansible_play_hosts | map('extract', hostvars, ['found', 'stdout']) | select('defined')
              | select('search', '(?m)^data=yes|=open$') | list == []
        - name: Do not start an empty node during a rebuild
          ansible.builtin.fail: {msg: "mainstay deploy {{ site.unfinished }} was interrupted. Run that command again"}
          when: site.unfinished != "" and "data=no" in found.stdout_lines
      rescue:
        - *remove
        - name: Stop without changing any host
          ansible.builtin.fail: {msg: "{{ plan.stderr_lines if plan is failed else ansible_failed_result.msg }}"}
    - name: Replace the certificates before any node starts or restarts
      when: not ansible_check_mode and plan.stdout is search('(?m)^write /etc/mainstay/[^/]*[.]pem$')
      block:
        - name: Replace the certificates of a running node
          ansible.builtin.command: sh {{ place }}/host.sh apply {{ arguments }} certificates
          register: certificates
          changed_when: certificates.stdout != ""
      rescue:
        - *remove
        - name: Stop without restarting any node
          ansible.builtin.fail: {msg: "{{ certificates.stderr_lines }}"}
    - name: Find the nodes that are stopped or not ready
      ansible.builtin.group_by:
        key: mainstay_{{ (plan.stdout is search('(?m)^start the node|^restart the node, ')) | ternary('down', 'up') }}
      changed_when: false

# Repair the nodes that are down first, because the cluster cannot spare another node until then.
- name: Set up one host at a time
  hosts: mainstay_down:mainstay_up:mainstay
  gather_facts: false
  become: true
  any_errors_fatal: true
  serial: 1
  vars: *vars
  tasks:
    - name: Apply the steps
      block:
        - name: Set up the node
          ansible.builtin.command: sh {{ place }}/host.sh {{ ansible_check_mode | ternary('plan', 'apply') }} {{ arguments }}
          check_mode: false
          register: steps
          changed_when: steps.stdout != ""
        - name: Show the steps
          ansible.builtin.debug: {var: steps.stdout_lines}
        - name: Remember the cluster, which a rebuild must restore
          when: site.backups is defined and not ansible_check_mode and inventory_hostname == ansible_play_hosts_all[-1]
          vars:
            cluster: "{{ formed.stdout | regex_findall('(?m)^cluster=(0*[1-9a-f][0-9a-f]*)') }}"
          block:
            - name: Wait for the ID of the cluster
              ansible.builtin.command: "{{ survey }}"
              changed_when: false
              register: formed
              until: cluster != [] or formed.stdout is search('=closed|=blocked')
              retries: 30
              delay: 2
            - name: Warn of another cluster, which may have started empty
              ansible.builtin.debug:
                msg: >-
                  warning: the hosts have the cluster {{ cluster[0] }}, but this directory was deployed to the cluster {{ site.cluster }}.
                  If the hosts have started without their data volumes, stop all nodes and mount the volumes.
                  If the disks are lost, stop all nodes and run mainstay deploy --restore --replace.
                  If you have restored or replaced the cluster, write the new ID into deployment.json
              changed_when: true
              when: cluster not in [[], [site.cluster]] and site.cluster != ""
            - name: Save the ID in deployment.json
              ansible.builtin.copy: {content: "{{ site | combine({'cluster': cluster[0]}) | to_json }}", dest: "{{ site_file }}"}
              delegate_to: localhost
              vars: {ansible_become: false}
              when: cluster != [] and site.cluster == ""
      always:
        - *remove
