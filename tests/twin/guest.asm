; A boot sector that idles. It prints B when it boots and a dot twice a second, obeys the power button, and releases
; unplugged PCI devices. Every wake-up costs the host CPU time, so it stops the 18 Hz timer and uses the RTC.
SERIAL      equ 0x3f8
PM_STATUS   equ 0x600
PM_ENABLE   equ 0x602
PM_CONTROL  equ 0x604
PCI_LEAVING equ 0xae04
PCI_EJECT   equ 0xae08
BUTTON      equ 0x100
POWER_OFF   equ 0x2000
RTC_VECTOR  equ 0x70 * 4

%macro outb 2
        mov al, %2
        out %1, al
%endmacro

        org 0x7c00
        mov ax, 0x0301          ; write one sector, so that overlays and bitmaps are not empty
        mov cx, 2
        xor dh, dh
        int 0x13

        cli
        xor ax, ax
        mov ds, ax
        mov dword [RTC_VECTOR], tick
        outb 0x43, 0x30         ; the PIT counts down once
        outb 0x40, 1
        outb 0x40, 0
        outb 0x21, 0xfb         ; only the RTC interrupts
        outb 0xa1, 0xfe
        outb 0x70, 0x0a         ; at 2 Hz
        outb 0x71, 0x2f
        outb 0x70, 0x0b
        outb 0x71, 0x42
        outb 0x70, 0x0c
        in al, 0x71
        mov dx, PM_ENABLE
        mov ax, BUTTON
        out dx, ax
        sti

        mov al, 'B'
print:  mov dx, SERIAL
        out dx, al
        hlt
        mov dx, PCI_LEAVING
        in eax, dx
        mov dx, PCI_EJECT
        out dx, eax
        mov dx, PM_STATUS
        in ax, dx
        test ax, BUTTON
        mov al, '.'
        jz print
        mov dx, PM_CONTROL
        mov ax, POWER_OFF
        out dx, ax
off:    hlt
        jmp off

tick:   in al, 0x71
        outb 0xa0, 0x20
        outb 0x20, 0x20
        iret

        times 510 - ($ - $$) db 0
        dw 0xaa55
